const lock = await redlock.acquire(["job"], {duration}, { retryDelay: {retryDelay} });
