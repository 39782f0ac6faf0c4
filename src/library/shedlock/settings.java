// Also call usingDbTime() on the configuration of the lock provider.
@SchedulerLock(name = "job", lockAtMostFor = "{lockAtMostFor}", lockAtLeastFor = "{lockAtLeastFor}")
