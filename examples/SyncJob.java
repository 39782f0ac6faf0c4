// A job whose lock can expire while it runs. Try: locksim check examples/SyncJob.java work=90s
class SyncJob {
    @Scheduled(cron = "0 * * * * *")
    @SchedulerLock(name = "sync", lockAtMostFor = "30s", lockAtLeastFor = "10s")
    public void sync() {
        invoices.sendAll();
    }
}
