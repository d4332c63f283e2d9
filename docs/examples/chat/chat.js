// A chat server on a schema of its own. Usage: node chat.js CQL_HOST CQL_PORT DATA_CENTRE [HTTP_PORT]
const { createServer } = require('node:http');
const { json } = require('node:stream/consumers');
const { Client, types } = require('cassandra-driver');

const [host, port, localDataCenter, httpPort = 8080] = process.argv.slice(2);
const db = new Client({ contactPoints: [host], protocolOptions: { port: Number(port) }, localDataCenter });
const options = { prepare: true, isIdempotent: true, consistency: types.consistencies.localQuorum };
const bucketOf = date => Math.floor(date / (10 * 24 * 3600 * 1000));

async function post(channel, { author, content, attachments = [] }) {
  const id = types.TimeUuid.now();
  await db.execute(`INSERT INTO example.messages (channel_id, bucket, message_id, author_id, content, attachments)
    VALUES (?, ?, ?, ?, ?, ?)`, [channel, bucketOf(id.getDate()), id, author, content, attachments], options);
  return { message_id: id };
}

// The newest 50 messages of this bucket and the one before it.
async function latest(channel) {
  const messages = [];
  const newest = bucketOf(new Date());
  for (let bucket = newest; bucket >= newest - 1 && messages.length < 50; bucket--) {
    const page = await db.execute(`SELECT message_id, author_id, content, attachments FROM example.messages
      WHERE channel_id = ? AND bucket = ? LIMIT ?`, [channel, bucket, 50 - messages.length], options);
    messages.push(...page.rows);
  }
  return messages;
}

async function route(request) {
  const channel = request.url.match(/^\/channels\/(\d{1,18})$/)?.[1];
  if (channel && request.method === 'GET') return [200, await latest(channel)];
  if (channel && request.method === 'POST') return [201, await post(channel, await json(request))];
  return [404, { error: 'use GET or POST /channels/NUMBER' }];
}

const server = createServer(async (request, response) => {
  const [status, body] = await route(request).catch(error =>
    [error instanceof SyntaxError || error instanceof TypeError ? 400 : 503, { error: error.message }]);
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
});

async function main() {
  await db.execute(`CREATE KEYSPACE IF NOT EXISTS example
    WITH replication = {'class': 'NetworkTopologyStrategy', '${localDataCenter}': 1}`);
  await db.execute(`CREATE TABLE IF NOT EXISTS example.messages (
    channel_id bigint, bucket int, message_id timeuuid, author_id bigint, content text, attachments frozen<list<text>>,
    PRIMARY KEY ((channel_id, bucket), message_id)) WITH CLUSTERING ORDER BY (message_id DESC)`);
  server.listen(httpPort, '127.0.0.1', () => console.log(`listening on http://127.0.0.1:${server.address().port}`));
}

main();
