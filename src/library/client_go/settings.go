// For LeaderElectionConfig. In ctrl.Options, wrap each value in ptr.To().
LeaseDuration: {LeaseDuration},
RenewDeadline: {RenewDeadline},
RetryPeriod:   {RetryPeriod},
