"""Drives the Python package etcd (python-etcd, Debian: python3-etcd), which speaks etcd's v2 API, against one server.

Usage: etcd_client.py PORT. Asserts what must hold on any server and prints, as JSON, what it saw,
to be compared between servers.
"""

import json
import sys
import threading

import etcd


def refusal(run, *args, **options):
    try:
        run(*args, **options)
    except etcd.EtcdException as error:
        return [type(error).__name__, error.payload["message"], error.payload.get("cause")]
    raise AssertionError("it was not refused")


def keys(client):
    client.write("/py/a", "1")
    client.write("/py/b", "2", ttl=500)
    client.write("/py/dir", None, dir=True)
    client.write("/py/dir/c", "3")
    found = client.read("/py", recursive=True, sorted=True)
    seen = [[leaf.key, leaf.value, leaf.ttl is not None] for leaf in found.leaves]
    assert seen == [["/py/a", "1", False], ["/py/b", "2", True], ["/py/dir/c", "3", False]]
    result = client.read("/py/a")
    result.value = "4"
    seen.append([client.update(result).action, client.read("/py/a", quorum=True).value])
    seen.append(client.test_and_set("/py/a", "5", "4")._prev_node.value)
    seen.append(client.refresh("/py/b", ttl=900).value)
    seen.append(client.pop("/py/b").value)
    seen.append(refusal(client.test_and_set, "/py/a", "6", "4"))
    seen.append(refusal(client.write, "/py/a", "6", prevExist=False))
    seen.append(refusal(client.read, "/py/none"))
    seen.append(refusal(client.delete, "/py/dir"))
    seen.append(refusal(client.write, "/py/a/b", "1"))
    seen.append(client.delete("/py", recursive=True).action)
    return seen


def changes(client):
    first = client.write("/ch/a", "1")
    for value in ("2", "3"):
        client.write("/ch/a", value)
    seen = []
    for event in client.eternal_watch("/ch", index=first.modifiedIndex, recursive=True):
        seen.append([event.action, event.key, event.value])
        if len(seen) == 3:
            threading.Timer(0, client.delete, ["/ch/a"]).start()
        if event.action == "delete":
            return seen


def locks(client):
    """The lock recipe: names in order, and each waits for the one before it."""
    order = []
    first = etcd.Lock(client, "shared")
    first.acquire()
    others = [etcd.Lock(client, "shared") for _ in range(3)]

    holders = []

    def work(lock):
        with lock:
            assert lock.is_acquired
            # Avoid `is_taken`: a released lock only updates it after the next waiter is notified.
            holders.append(lock)
            order.append(len(holders))
            holders.remove(lock)

    assert [other.acquire(blocking=False, lock_ttl=600) for other in others] == [False] * 3
    threads = [threading.Thread(target=work, args=[lock]) for lock in others]
    for thread in threads:
        thread.start()
    first.release()
    for thread in threads:
        thread.join()
    assert order == [1, 1, 1]
    return order


def members(client):
    names = [member["name"] for member in client.members.values()]
    assert client.leader["name"] in names
    store = sorted(client.store_stats)
    return [names, len(client.machines), sorted(client.stats), sorted(client.leader_stats), store]


client = etcd.Client(host="127.0.0.1", port=int(sys.argv[1]), read_timeout=60)
print(json.dumps([keys(client), changes(client), locks(client), members(client)]))
