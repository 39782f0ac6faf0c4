$schedule->command('job')->withoutOverlapping({withoutOverlapping});
