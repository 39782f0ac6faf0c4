// Calls an answer in Go. `Client` in run.py describes the protocol.
package main

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"strconv"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	_ "github.com/lib/pq"
	"go.etcd.io/etcd/clientv3"
)

var lease = must(strconv.Atoi(os.Getenv("LEASE")))
var ctx = context.Background()
var cli = must(clientv3.NewFromURL(os.Getenv("ETCD")))
var db = must(sql.Open("postgres", "dbname=reports sslmode=disable"))
var dynamo = dynamodb.New(dynamodb.Options{
	Region:           os.Getenv("AWS_DEFAULT_REGION"),
	EndpointResolver: dynamodb.EndpointResolverFromURL(os.Getenv("AWS_ENDPOINT_URL")),
	Credentials: aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
		return aws.Credentials{AccessKeyID: "test", SecretAccessKey: "test"}, nil
	}),
})

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func work(body string) string {
	fmt.Println("working")
	var line string
	must(fmt.Scanln(&line))
	if line == "fail" {
		panic("the work failed")
	}
	return body + line
}

func main() {
	defer func() {
		if err := recover(); err != nil {
			fmt.Println(err)
		}
		fmt.Scanln()
	}()
	fmt.Println(must("done", CALL))
}
