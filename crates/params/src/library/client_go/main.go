// Leader election with client-go or a controller-runtime manager, on a Kubernetes Lease.
package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

// if tuned: silence-timeout
// region: leader manager
// useHTTP1 gives each request a connection of its own, which a timeout closes. With
// HTTP/2, a silent connection stays in use for 45 s. Call it before config is used.
func useHTTP1(config *rest.Config) {
	config.TLSClientConfig.NextProtos = []string{"http/1.1"}
}

// endregion

// endif
// region: leader
// lead runs work while this process is the leader, and returns once work has stopped.
// Each process needs its own id. Cancel ctx to shut down.
func lead(ctx context.Context, config *rest.Config, name, id string,
	work func(context.Context) error) error {
	const renewDeadline = __DEADLINE__
	// if tuned: request-timeout
	// This gives each request a timeout of half the renew deadline.
	lock, err := resourcelock.NewFromKubeconfig(
		resourcelock.LeasesResourceLock, "default", name,
		resourcelock.ResourceLockConfig{Identity: id}, config, renewDeadline)
	// else
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return err
	}
	// Its requests have no timeout. With NewFromKubeconfig, they would.
	lock, err := resourcelock.New(
		resourcelock.LeasesResourceLock, "default", name, client.CoreV1(),
		client.CoordinationV1(), resourcelock.ResourceLockConfig{Identity: id})
	// endif
	if err != nil {
		return err
	}
	elected := make(chan context.Context, 1)
	elector, err := leaderelection.NewLeaderElector(leaderelection.LeaderElectionConfig{
		Lock:          lock,
		LeaseDuration: __LEASE__,
		RenewDeadline: renewDeadline,
		RetryPeriod:   __INTERVAL__,
		// If true, failover after a shutdown is fast. However, a leader that cannot renew
		// tries to release before it stops, which LeaseDuration must allow for.
		ReleaseOnCancel: __SHUTDOWN__,
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(leading context.Context) { elected <- leading },
			OnStoppedLeading: func() {},
		},
	})
	if err != nil {
		return err
	}

	// The election outlives ctx, so a shutdown keeps the Lease until work has stopped.
	election, resign := context.WithCancel(context.WithoutCancel(ctx))
	var running sync.WaitGroup
	running.Go(func() { elector.Run(election) })
	defer running.Wait()
	defer resign()

	select {
	case <-ctx.Done():
		return ctx.Err()
	case leading := <-elected:
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		context.AfterFunc(leading, cancel)
		err := work(ctx)
		if leading.Err() != nil {
			return errors.Join(errors.New("leader election lost"), err)
		}
		return err
	}
}

// endregion

// region: manager
// runManager runs work while this process is the leader. Controllers that you add to
// the manager also run only then. Exit the process when it returns.
func runManager(ctx context.Context, config *rest.Config, name string,
	work func(context.Context) error) error {
	mgr, err := manager.New(config, manager.Options{
		LeaderElection:          true,
		LeaderElectionID:        name,
		LeaderElectionNamespace: "default",
		LeaseDuration:           ptr.To(__LEASE__),
		RenewDeadline:           ptr.To(__DEADLINE__),
		RetryPeriod:             ptr.To(__INTERVAL__),
		// If true, failover after a shutdown is fast. However, a leader that cannot renew
		// tries to release before it stops, which LeaseDuration must allow for.
		LeaderElectionReleaseOnCancel: __SHUTDOWN__,
		Metrics:                       metrics.Options{BindAddress: "0"}, // Disabled.
	})
	if err != nil {
		return err
	}
	if err := mgr.Add(manager.RunnableFunc(work)); err != nil {
		return err
	}
	// After losing the election, Start returns without waiting for work to stop.
	return mgr.Start(ctx)
}

// endregion

func main() {
	config := &rest.Config{
		Host:            "https://" + servers()[0],
		BearerToken:     "conformance",
		TLSClientConfig: rest.TLSClientConfig{Insecure: true},
	}
	// if tuned: silence-timeout
	useHTTP1(config)
	// endif
	serve(func(ctx context.Context) (string, error) {
		return warmUp(ctx, *config)
	}, variants{
		"leader": func(ctx context.Context) error {
			name, id := env("LOCK_NAME"), env("LOCK_CLIENT")
			return lead(ctx, config, name, id, simulatedWork)
		},
		"manager": func(ctx context.Context) error {
			return runManager(ctx, config, env("LOCK_NAME"), simulatedWork)
		},
	})
}

// warmUp leaves an open connection in the transport that client-go shares.
func warmUp(ctx context.Context, config rest.Config) (string, error) {
	config.Timeout = 5 * time.Second
	client, err := kubernetes.NewForConfig(&config)
	if err != nil {
		return "", err
	}
	server, err := client.Discovery().ServerVersion()
	if err != nil {
		return "", err
	}
	leases := client.CoordinationV1().Leases("default")
	lease, err := leases.Create(ctx, &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{GenerateName: warmUpName() + "-"},
	}, metav1.CreateOptions{})
	if err != nil {
		return "", err
	}
	versions := fmt.Sprintf("Kubernetes %s, client-go %s, controller-runtime %s",
		strings.TrimPrefix(server.GitVersion, "v"), moduleVersion("k8s.io/client-go"),
		moduleVersion("sigs.k8s.io/controller-runtime"))
	return versions, leases.Delete(ctx, lease.Name, metav1.DeleteOptions{})
}
