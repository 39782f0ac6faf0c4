package report

import (
	"context"
	"errors"
	"fmt"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

type item = map[string]types.AttributeValue
type text = types.AttributeValueMemberS

// Change returns ConditionalCheckFailedException
// if a newer holder has come.
func Change(ctx context.Context, cli *clientv3.Client,
	db *dynamodb.Client, work func(string) string) error {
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
	t := &types.AttributeValueMemberN{Value: fmt.Sprint(token)}
	update := func(set, condition string, values item) (
		*dynamodb.UpdateItemOutput, error) {
		return db.UpdateItem(ctx, &dynamodb.UpdateItemInput{
			TableName:                 aws.String("report"),
			Key:                       item{"id": &text{Value: "7"}},
			UpdateExpression:          &set,
			ConditionExpression:       &condition,
			ExpressionAttributeValues: values,
			ReturnValues:              types.ReturnValueAllNew,
		})
	}

	// 1. Leave your token, and read.
	old, err := update("SET fence = :t",
		"attribute_not_exists(fence) OR fence <= :t", item{":t": t})
	if err != nil {
		return err
	}
	body, ok := old.Attributes["body"].(*text)
	if !ok {
		return errors.New("the report has no body")
	}

	// 2. Write, if your token is still there.
	_, err = update("SET body = :b", "fence = :t",
		item{":t": t, ":b": &text{Value: work(body.Value)}})
	return err
}
