class SyncJob {
    @Scheduled(fixedDelay = 60_000)
    @SchedulerLock(name = "sync", lockAtMostFor = "PT70S", lockAtLeastFor = "PT55S")
    void sync() {}
}
