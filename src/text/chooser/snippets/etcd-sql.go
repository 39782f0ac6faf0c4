package report

import (
	"context"
	"database/sql"
	"errors"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

// Once: ALTER TABLE report ADD token bigint NOT NULL DEFAULT 0;

// Change returns sql.ErrNoRows if a newer holder has come.
func Change(ctx context.Context, cli *clientv3.Client,
	db *sql.DB, work func(string) string) error {
	s, err := concurrency.NewSession(cli, concurrency.WithTTL(LEASE_SECONDS))
	if err != nil {
		return err
	}
	defer s.Close() // This releases the lock.
	m := concurrency.NewMutex(s, "/locks/report-7")
	if err := m.Lock(ctx); err != nil {
		return err
	}
	own, err := cli.Get(ctx, m.Key())
	if err != nil {
		return err
	} else if len(own.Kvs) == 0 {
		return errors.New("the lock is gone")
	}
	token := own.Kvs[0].CreateRevision // It is higher for each holder.

	// 1. Leave your token, and read.
	var body string
	err = db.QueryRowContext(ctx, `
		UPDATE report SET token = $1
		 WHERE id = 7 AND token <= $1
		RETURNING body`, token).Scan(&body)
	if err != nil {
		return err
	}

	// 2. Write, if your token is still there.
	return db.QueryRowContext(ctx, `
		UPDATE report SET body = $1
		 WHERE id = 7 AND token = $2
		RETURNING id`, work(body), token).Scan(new(int))
}
