// What a program does by node's client `etcd3`, at the server with this port.

const assert = require("node:assert/strict");
const { once } = require("node:events");
const { Etcd3, EtcdLeaseInvalidError, EtcdLockFailedError } = require("etcd3");

const client = new Etcd3({ hosts: `127.0.0.1:${process.argv[2]}` });

async function keys() {
  await client.put("a/1").value("one");
  await client.put("a/2").value("two");
  await client.put("b").value("other");
  assert.equal(await client.get("a/1").string(), "one");
  assert.deepEqual(await client.getAll().prefix("a/").strings(), { "a/1": "one", "a/2": "two" });
  assert.equal((await client.delete().prefix("a/")).deleted, "2");
  assert.equal(await client.get("a/1").string(), null);
}

async function transactions() {
  await client.put("n").value("1");
  const [write, read] = [client.put("n").value("2"), client.get("n")];
  const replace = () => client.if("n", "Value", "==", "1").then(write).else(read).commit();
  assert.equal((await replace()).succeeded, true);
  const refused = await replace();
  assert.equal(refused.succeeded, false);
  assert.equal(refused.responses[0].response_range.kvs[0].value.toString(), "2");
}

async function leases() {
  const lease = client.lease(20);
  const [kept] = await once(lease, "keepaliveSucceeded");
  assert.deepEqual([kept.ID, kept.TTL], [await lease.grant(), "20"]);
  await lease.put("mortal").value("1");
  assert.equal((await client.get("mortal").exec()).kvs[0].lease, kept.ID);
  await lease.revoke();
  assert.equal(await client.get("mortal").string(), null);
}

async function watches() {
  const watcher = await client.watch().prefix("w/").withPreviousKV().create();
  const events = Promise.all([once(watcher, "put"), once(watcher, "delete")]);
  await client.put("w/1").value("news");
  await client.delete().key("w/1");
  const [[put], [gone, before]] = await events;
  assert.deepEqual([put.key.toString(), put.value.toString()], ["w/1", "news"]);
  assert.deepEqual([gone.key.toString(), before.value.toString()], ["w/1", "news"]);
  await watcher.cancel();
}

async function locks() {
  const lock = await client.lock("door").acquire();
  await assert.rejects(client.lock("door").acquire(), EtcdLockFailedError);
  await lock.release();
  assert.equal(await client.lock("door").do(() => "inside"), "inside");
}

async function elections() {
  const election = client.election("chair");
  const first = await election.campaign("first").wait();
  const second = election.campaign("second");
  await once(second, "_isWaiting"); // the client's own tests wait for this, too
  assert.equal(await election.leader(), "first");
  await Promise.all([second.wait(), first.resign()]);
  assert.equal(await election.leader(), "second");
  await second.resign();
  assert.equal(await election.leader(), undefined);
}

// The client chooses the class of an error by the server's text.
async function errors() {
  await assert.rejects(client.put("x").value("1").lease("12345").exec(), EtcdLeaseInvalidError);
  await assert.rejects(client.get("b").revision(1000).exec(), /is a future revision/);
}

async function main() {
  for (const part of [keys, transactions, leases, watches, locks, elections, errors]) {
    await part();
  }
  client.close();
  console.log("done"); // node also ends with 0 if a promise waits for what can never come
}

main();
