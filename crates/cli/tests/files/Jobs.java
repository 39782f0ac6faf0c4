class Jobs {
    @Scheduled(fixedDelay = 60_000)
    @SchedulerLock(name = "sync", lockAtMostFor = "PT30S", lockAtLeastFor = "PT10S")
    void sync() {}

    @Scheduled(cron = "0 0 * * * *")
    @SchedulerLock(name = "report")
    void report() {}
}
