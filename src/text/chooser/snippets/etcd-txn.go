package report

import (
	"context"
	"errors"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

func Change(ctx context.Context, cli *clientv3.Client,
	work func(string) string) error {
	s, err := concurrency.NewSession(cli, concurrency.WithTTL(LEASE_SECONDS))
	if err != nil {
		return err
	}
	defer s.Close() // This releases the lock.
	m := concurrency.NewMutex(s, "/locks/report-7")
	if err := m.Lock(ctx); err != nil {
		return err
	}

	old, err := cli.Get(ctx, "report/7")
	if err != nil {
		return err
	}
	body := ""
	if len(old.Kvs) > 0 {
		body = string(old.Kvs[0].Value)
	}

	// Write, if the lock is still yours.
	put := clientv3.OpPut("report/7", work(body))
	txn, err := cli.Txn(ctx).If(m.IsOwner()).Then(put).Commit()
	if err == nil && !txn.Succeeded {
		return errors.New("the lock is gone")
	}
	return err
}
