// This file connects a Go program to the harness. It is copied beside main.go.

package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"runtime/debug"
	"strconv"
	"strings"
	"syscall"
	"time"
)

const (
	workSlice = 20 * time.Millisecond
	// A slice that takes longer was frozen, and a frozen process does no work.
	longestSlice = 250 * time.Millisecond
)

// usages maps the name of each usage to a function that runs it once.
type usages map[string]func(context.Context) error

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

// serve repeats warmUp until it returns the versions of server and library. Then it
// runs the usage once for each line on stdin, until stdin ends or SIGTERM arrives.
func serve(warmUp func(context.Context) (string, error), all usages) {
	run, ok := all[env("LOCK_USAGE")]
	if !ok {
		log.Fatalf("unknown usage %q", env("LOCK_USAGE"))
	}
	fmt.Println("ready", untilWarm(warmUp))

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	lines := make(chan struct{})
	go func() {
		defer close(lines)
		for stdin := bufio.NewScanner(os.Stdin); stdin.Scan(); {
			lines <- struct{}{}
		}
	}()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case _, open := <-lines:
			if !open {
				return
			}
			logError("", run(ctx))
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

// simulatedWork stands for the work that the lock protects.
func simulatedWork(ctx context.Context) error {
	seconds, err := strconv.ParseFloat(env("LOCK_WORK"), 64)
	if err != nil {
		log.Fatalf("LOCK_WORK: %v", err)
	}
	fmt.Println("acquires")
	for {
		last := time.Now()
		for left := time.Duration(seconds * float64(time.Second)); left > 0; {
			time.Sleep(min(workSlice, left))
			now := time.Now()
			if spent := now.Sub(last); spent < longestSlice {
				left -= spent
			}
			last = now
			if err := ctx.Err(); err != nil {
				fmt.Println("quits")
				return err
			}
		}
		fmt.Println("writes")
		if env("LOCK_LEADS") != "true" {
			return nil
		}
	}
}
