// In zoo.cfg: tickTime={tickTime}
CuratorFrameworkFactory.builder().sessionTimeoutMs({sessionTimeoutMs})
