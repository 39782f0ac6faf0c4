package report

import (
	"context"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

func Make(ctx context.Context, cli *clientv3.Client,
	work func()) error {
	s, err := concurrency.NewSession(cli, concurrency.WithTTL(LEASE_SECONDS))
	if err != nil {
		return err
	}
	defer s.Close() // This releases the lock.

	// Take the lock, unless another client has it.
	key := "/locks/report"
	lock, err := cli.Txn(ctx).
		If(clientv3.Compare(clientv3.CreateRevision(key), "=", 0)).
		Then(clientv3.OpPut(key, "", clientv3.WithLease(s.Lease()))).
		Commit()
	if err == nil && lock.Succeeded {
		work()
	}
	return err
}
