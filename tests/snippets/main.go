// Two clients run the code that the page recommends for etcd and PostgreSQL. The first loses its lock
// while it works, and has to be refused.
package main

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"os"
	"time"

	_ "github.com/lib/pq"
	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

func changeSql(ctx context.Context, cli *clientv3.Client, db *sql.DB, work func(string) string) error {
	// HERE: etcd-wait.go
	// HERE: etcd-sql.go
}

func changeEtcd(ctx context.Context, cli *clientv3.Client, work func() string) error {
	// HERE: etcd-wait.go
	body := work()
	// HERE: etcd-token.go
	return nil
}

func check(holds bool, says string) {
	if !holds {
		log.Fatal(says)
	}
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	cli, err := clientv3.New(clientv3.Config{Endpoints: []string{os.Args[1]}})
	check(err == nil, "there is no etcd")
	db, err := sql.Open("postgres", os.Args[2])
	check(err == nil, "there is no PostgreSQL")
	loseLock := func() {
		_, err := cli.Delete(ctx, "/locks/", clientv3.WithPrefix())
		check(err == nil, "the lock cannot be taken away")
	}

	b := func(body string) string { return body + ", then B" }
	a := func(body string) string {
		loseLock()
		check(changeSql(ctx, cli, db, b) == nil, "B has the lock, and is refused")
		return body + ", then A"
	}
	err = changeSql(ctx, cli, db, a)
	check(errors.Is(err, sql.ErrNoRows), "A is late, and is not refused by PostgreSQL")
	check(changeSql(ctx, cli, db, b) == nil, "the next holder is refused")
	var body string
	err = db.QueryRow("SELECT body FROM report").Scan(&body)
	check(err == nil && body == "empty, then B, then B", body)

	late := func() string {
		loseLock()
		err := changeEtcd(ctx, cli, func() string { return "from B" })
		check(err == nil, "B has the lock, and is refused by etcd")
		return "from A"
	}
	check(changeEtcd(ctx, cli, late) != nil, "A is late, and is not refused by etcd")
	stored, err := cli.Get(ctx, "report/7")
	check(err == nil && string(stored.Kvs[0].Value) == "from B", "A has overwritten B's data")
}
