// Locks with redsync, on one Redis server or on several independent ones.
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/go-redsync/redsync/v4"
	redsyncredis "github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

// region: update renewing job once
const lease = __LEASE__

func newRedsync(addrs []string) *redsync.Redsync {
	var pools []redsyncredis.Pool
	for _, addr := range addrs {
		// if tuned: request-timeout
		// Fail fast, because redsync waits for every server while the lease elapses.
		// endif
		pools = append(pools, goredis.NewPool(redis.NewClient(&redis.Options{
			// if tuned: request-timeout
			Addr:          addr,
			DialTimeout:   500 * time.Millisecond,
			ReadTimeout:   500 * time.Millisecond,
			// else
			Addr: addr,
			// endif
			// if tuned: request-retries
			DialerRetries: 1,  // One attempt.
			MaxRetries:    -1, // No retries.
			// endif
		})))
	}
	return redsync.New(pools...)
}

// endregion

// region: update
// withLock waits for the lock and runs work. The work must end within the lease.
func withLock(ctx context.Context, rs *redsync.Redsync, name string,
	work func() error) (err error) {
	mutex := rs.NewMutex(name, redsync.WithExpiry(lease), redsync.WithTries(__TRIES__))
	if err := mutex.LockContext(ctx); err != nil {
		return fmt.Errorf("acquire lock: %w", err)
	}
	defer func() { err = errors.Join(err, unlock(mutex)) }()
	return work()
}

// endregion

// region: renewing
// withRenewedLock runs work under the lock. It cancels work if the lock is lost.
func withRenewedLock(ctx context.Context, rs *redsync.Redsync, name string,
	work func(context.Context) error) (err error) {
	mutex := rs.NewMutex(name, redsync.WithExpiry(lease), redsync.WithTries(__TRIES__))
	if err := mutex.LockContext(ctx); err != nil {
		return fmt.Errorf("acquire lock: %w", err)
	}
	defer func() { err = errors.Join(err, unlock(mutex)) }()

	// Renewal outlives ctx, so a shutdown keeps the lock until work has stopped.
	renewal, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go renew(renewal, mutex, cancel)
	err = work(ctx)
	return cmp.Or(context.Cause(ctx), err)
}

// renew extends the lock until ctx ends or the lock is lost.
func renew(ctx context.Context, mutex *redsync.Mutex, onLost func(error)) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	// This timer fires even while a request hangs.
	expiry := time.AfterFunc(time.Until(mutex.Until()), func() {
		stop()
		onLost(errors.New("lock was lost: not renewed in time"))
	})
	defer expiry.Stop()
	for next := time.Now().Add(lease / 3); ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Until(next)):
		}
		sent := time.Now()
		if ok, err := mutex.ExtendContext(ctx); ok {
			expiry.Reset(time.Until(mutex.Until()))
			next = sent.Add(lease / 3)
		} else if _, taken := errors.AsType[*redsync.ErrTaken](err); taken {
			onLost(fmt.Errorf("lock was lost: %w", err))
			return
		} else {
			// if tuned: renew-retry
			next = sent.Add(500 * time.Millisecond)
			// else
			<-ctx.Done() // The work stops when the lease expires.
			return
			// endif
		}
	}
}

// endregion

// region: job once
// runUnlessLocked skips work if the lock is held. The work must end within the lease.
func runUnlessLocked(ctx context.Context, rs *redsync.Redsync, name string,
	work func() error) (err error) {
	mutex := rs.NewMutex(name, redsync.WithExpiry(lease))
	err = mutex.TryLockContext(ctx)
	if _, taken := errors.AsType[*redsync.ErrTaken](err); taken {
		log.Printf("skipping %s: another process holds the lock", name)
		return nil
	}
	if err != nil {
		return fmt.Errorf("acquire lock: %w", err)
	}
	defer func() { err = errors.Join(err, unlock(mutex)) }()
	return work()
}

// endregion

// region: once
// runOnce also skips work if it has already run. due is its scheduled time.
func runOnce(ctx context.Context, rs *redsync.Redsync, name, due string,
	work func() error) error {
	return runUnlessLocked(ctx, rs, name, func() error {
		// This key is never released, so an instance that fires late still finds it.
		claim := rs.NewMutex(name+":"+due, redsync.WithExpiry(24*time.Hour))
		err := claim.TryLockContext(ctx)
		if _, taken := errors.AsType[*redsync.ErrTaken](err); taken {
			return nil
		}
		if err != nil {
			return fmt.Errorf("claim run: %w", err)
		}
		return work()
	})
}

// endregion

// region: update renewing job once
func unlock(mutex *redsync.Mutex) error {
	if ok, err := mutex.Unlock(); !ok {
		return fmt.Errorf("lock was lost, or could not be released: %w", err)
	}
	return nil
}

// endregion

func main() {
	rs := newRedsync(servers())
	work := func() error { return simulatedWork(shutdown) }
	serve(func(ctx context.Context) (string, error) {
		return warmUp(ctx, rs)
	}, variants{
		"update": func(ctx context.Context) error {
			return withLock(ctx, rs, "report", work)
		},
		"renewing": func(ctx context.Context) error {
			return withRenewedLock(ctx, rs, "report", simulatedWork)
		},
		"job": func(ctx context.Context) error {
			return runUnlessLocked(ctx, rs, "report", work)
		},
		"once": func(ctx context.Context) error {
			return runOnce(ctx, rs, "report", due, work)
		},
	})
}

func warmUp(ctx context.Context, rs *redsync.Redsync) (string, error) {
	// A lock needs only a quorum, so check that every server is up.
	var server string
	for _, addr := range servers() {
		client := redis.NewClient(&redis.Options{Addr: addr})
		info := client.InfoMap(ctx, "server")
		if err := errors.Join(info.Err(), client.Close()); err != nil {
			return "", err
		}
		server = info.Item("Server", "redis_version")
	}
	mutex := rs.NewMutex(warmUpName())
	if err := mutex.LockContext(ctx); err != nil {
		return "", err
	}
	_, err := mutex.ExtendContext(ctx)
	versions := fmt.Sprintf("Redis %s, redsync %s, go-redis %s", server,
		moduleVersion("github.com/go-redsync/redsync/v4"),
		moduleVersion("github.com/redis/go-redis/v9"))
	return versions, errors.Join(err, unlock(mutex))
}
