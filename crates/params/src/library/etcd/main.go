// A mutex and a leader election with etcd's Go client.
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	// if tuned: reconnect silence-timeout
	"time"
	// endif

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	// if tuned: reconnect
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	// endif
)

// region: mutex election
func connect(endpoints []string) (*clientv3.Client, error) {
	// if tuned: reconnect
	// The default backoff grows to two minutes, during which a lease can expire.
	quick := backoff.DefaultConfig
	quick.BaseDelay, quick.MaxDelay = 200*time.Millisecond, 200*time.Millisecond
	params := grpc.ConnectParams{Backoff: quick, MinConnectTimeout: 5 * time.Second}
	// endif
	return clientv3.New(clientv3.Config{
		// if tuned: reconnect
		Endpoints:   endpoints,
		DialOptions: []grpc.DialOption{grpc.WithConnectParams(params)},
		// else
		Endpoints: endpoints,
		// endif
		// if tuned: silence-timeout
		// Without a keepalive, the client keeps using a connection that has gone silent.
		DialKeepAliveTime:    10 * time.Second,
		DialKeepAliveTimeout: time.Second,
		// endif
	})
}

// newSession returns a session that renews its lease in the background.
func newSession(ctx context.Context, c *clientv3.Client) (*concurrency.Session, error) {
	const ttl = __LEASE__
	// NewSession can grant the lease itself, but that request cannot be canceled.
	lease, err := c.Grant(ctx, ttl)
	if err != nil {
		return nil, err
	}
	return concurrency.NewSession(c, concurrency.WithLease(lease.ID),
		concurrency.WithTTL(ttl))
}

// endregion

// region: mutex
// withLock waits for the lock and runs work. It cancels work if the session expires.
func withLock(ctx context.Context, client *clientv3.Client, name string,
	work func(context.Context) error) (err error) {
	session, err := newSession(ctx, client)
	if err != nil {
		return fmt.Errorf("create session: %w", err)
	}
	// Close revokes the lease, which releases the lock.
	defer func() { err = errors.Join(err, session.Close()) }()

	// Cancel the work, or the wait for the lock, when the session expires.
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	context.AfterFunc(session.Ctx(), func() { cancel(errors.New("session expired")) })

	if err := concurrency.NewMutex(session, name).Lock(ctx); err != nil {
		return fmt.Errorf("acquire lock: %w", cmp.Or(context.Cause(ctx), err))
	}
	err = work(ctx)
	return cmp.Or(context.Cause(ctx), err)
}

// endregion

// region: election
// lead runs work while this process is the leader. Cancel ctx to shut down.
func lead(ctx context.Context, client *clientv3.Client, name, id string,
	work func(context.Context) error) (err error) {
	session, err := newSession(ctx, client)
	if err != nil {
		return fmt.Errorf("create session: %w", err)
	}
	// Close revokes the lease, so the next candidate takes over immediately.
	defer func() { err = errors.Join(err, session.Close()) }()

	// Cancel the work, or the wait for the lock, when the session expires.
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	context.AfterFunc(session.Ctx(), func() { cancel(errors.New("session expired")) })

	election := concurrency.NewElection(session, name)
	if err := election.Campaign(ctx, id); err != nil {
		return fmt.Errorf("campaign: %w", cmp.Or(context.Cause(ctx), err))
	}
	// Campaign succeeds even if our key expired during the wait. Proclaim checks it.
	if err := election.Proclaim(ctx, id); err != nil {
		return fmt.Errorf("confirm leadership: %w", cmp.Or(context.Cause(ctx), err))
	}
	err = work(ctx)
	return cmp.Or(context.Cause(ctx), err)
}

// endregion

// leadUnchecked is deliberately wrong. It shows that Campaign can elect a candidate
// whose key has expired.
func leadUnchecked(ctx context.Context, client *clientv3.Client, name, id string,
	work func(context.Context) error) (err error) {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(__LEASE__))
	if err != nil {
		return fmt.Errorf("create session: %w", err)
	}
	defer func() { err = errors.Join(err, session.Close()) }()

	election := concurrency.NewElection(session, name)
	if err := election.Campaign(context.Background(), id); err != nil {
		return fmt.Errorf("campaign: %w", err)
	}
	return work(ctx)
}

func main() {
	client, err := connect(servers())
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	id := env("LOCK_CLIENT")
	serve(func(ctx context.Context) (string, error) {
		return warmUp(ctx, client)
	}, variants{
		"mutex": func(ctx context.Context) error {
			return withLock(ctx, client, "report", simulatedWork)
		},
		"election": func(ctx context.Context) error {
			return lead(ctx, client, "report", id, simulatedWork)
		},
		"bare-election": func(ctx context.Context) error {
			return leadUnchecked(ctx, client, "report", id, simulatedWork)
		},
	})
}

func warmUp(ctx context.Context, client *clientv3.Client) (string, error) {
	status, err := client.Status(ctx, client.Endpoints()[0])
	if err != nil {
		return "", err
	}
	session, err := concurrency.NewSession(client, concurrency.WithContext(ctx),
		concurrency.WithTTL(5))
	if err != nil {
		return "", err
	}
	err = concurrency.NewMutex(session, warmUpName()).Lock(ctx)
	versions := fmt.Sprintf("etcd %s, Go client %s",
		status.Version, moduleVersion("go.etcd.io/etcd/client/v3"))
	return versions, errors.Join(err, session.Close())
}
