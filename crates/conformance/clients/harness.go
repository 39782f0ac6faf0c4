// This file connects a Go client to the harness, which copies it next to main.go.
// docs/real-servers.md describes the protocol.

package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"runtime/debug"
	"strings"
	"syscall"
	"time"
)

const (
	workSlice = 20 * time.Millisecond
	// A slice that takes longer was paused, and a paused process does no work.
	longestSlice = 250 * time.Millisecond
)

// variants maps the name of each variant to a function that runs it once.
type variants map[string]func(context.Context) error

// shutdown is canceled when SIGTERM arrives.
var shutdown, _ = signal.NotifyContext(context.Background(), syscall.SIGTERM)

// due identifies the current run of a scheduled job.
var due string

func env(name string) string {
	value, ok := os.LookupEnv(name)
	if !ok {
		log.Fatalf("%s is not set", name)
	}
	return value
}

func servers() []string {
	return strings.Split(env("LOCK_SERVERS"), ",")
}

func warmUpName() string {
	return "warm-up-" + strings.ToLower(env("LOCK_CLIENT"))
}

// moduleVersion returns the version of a dependency in this binary, such as "1.2.3".
func moduleVersion(path string) string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, module := range info.Deps {
			if module.Path == path {
				return strings.TrimPrefix(module.Version, "v")
			}
		}
	}
	return "unknown"
}

// serve repeats warmUp until it returns the versions of the server and the library.
// It then runs the variant once for each line on stdin, until stdin is closed or
// SIGTERM arrives.
func serve(warmUp func(context.Context) (string, error), all variants) {
	run, ok := all[env("LOCK_VARIANT")]
	if !ok {
		log.Fatalf("unknown variant %q", env("LOCK_VARIANT"))
	}
	// if tuned: shutdown
	// else
	signal.Reset(syscall.SIGTERM)
	// endif
	fmt.Println("ready", untilWarm(warmUp))

	lines := make(chan string)
	go func() {
		defer close(lines)
		for stdin := bufio.NewScanner(os.Stdin); stdin.Scan(); {
			lines <- stdin.Text()
		}
	}()
	for open := true; open; {
		select {
		case <-shutdown.Done():
			return
		case due, open = <-lines:
		}
		if open {
			fmt.Println("requests")
			logError("", run(shutdown))
			if shutdown.Err() != nil {
				return
			}
			fmt.Println("done")
		}
	}
}

func untilWarm(warmUp func(context.Context) (string, error)) string {
	for start := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		versions, err := warmUp(ctx)
		cancel()
		if err == nil {
			return versions
		}
		if time.Since(start) > time.Minute {
			log.Fatalf("the server is not ready: %v", err)
		}
	}
}

// logError prints err and each of its causes on a line of its own.
func logError(prefix string, err error) {
	if err == nil {
		return
	}
	message := strings.ReplaceAll(err.Error(), "\n", "; ")
	fmt.Fprintf(os.Stderr, "%s%T: %s\n", prefix, err, message)
	switch err := err.(type) {
	case interface{ Unwrap() error }:
		logError("caused by ", err.Unwrap())
	case interface{ Unwrap() []error }:
		for _, cause := range err.Unwrap() {
			logError("caused by ", cause)
		}
	}
}

func isSet(file string) bool {
	_, err := os.Stat(file)
	return err == nil && shutdown.Err() == nil
}

// breakpoint blocks for as long as the harness keeps a file with this name.
func breakpoint(name string) {
	if isSet(name) {
		fmt.Println("reaches", name)
	}
	for isSet(name) {
		time.Sleep(2 * time.Millisecond)
	}
}

// spendWork makes no progress while the process is paused. It fails if ctx is canceled.
func spendWork(ctx context.Context, duration time.Duration) error {
	for left := duration; left > 0; {
		before := time.Now()
		time.Sleep(min(workSlice, left))
		if spent := time.Since(before); spent < longestSlice {
			left -= spent
		}
		breakpoint("hang")
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	return nil
}

// simulatedWork works and writes, forever if the client is a leader, until ctx is canceled.
func simulatedWork(ctx context.Context) error {
	work, err := time.ParseDuration(env("LOCK_WORK") + "s")
	if err != nil {
		log.Fatalf("LOCK_WORK: %v", err)
	}
	fmt.Println("acquires")
	breakpoint("work")
	for {
		if err = spendWork(ctx, work); err == nil {
			breakpoint("write")
			if isSet("hang") {
				err = spendWork(ctx, time.Millisecond)
			}
		}
		if err != nil {
			fmt.Println("stops")
			break
		}
		fmt.Println("writes")
		if env("LOCK_IS_LEADER") != "true" {
			fmt.Println("finishes")
			breakpoint("release")
			break
		}
	}
	for isSet("leak") {
		time.Sleep(100 * time.Millisecond)
	}
	return err
}
