mutex := rs.NewMutex("job", redsync.WithExpiry({WithExpiry}))
