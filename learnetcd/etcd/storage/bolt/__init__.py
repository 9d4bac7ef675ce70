"""Bolt: the bbolt file format in which etcd 3 stores its keys, a copy-on-write B+ tree.

    with database.read() as reading:
        reading.bucket(b"key").get(b"...")                      one value
        reading.bucket(b"key").items(b"a", b"c")                all pairs with a <= key < c
    database.commit([(b"lease", b"...", b"...")])               atomic, even across a crash

The file is a sequence of 4 KiB pages, which form a tree that leads to each key:

    meta          root            branches           leaves
    page 1  ->    bucket "key" -> from "a": page 9   "a" = 1, "b" = 2
                                  from "f": page 4   "f" = 3, "k" = 4

**Copy-on-write.** To set `b`, a commit writes a new version of `b`'s leaf to a free page. The
parent branch must point to that page, so it is copied too, and so is the root:

    before   meta 0 -> root 3 -> branch 8 -> leaf 9, leaf 4
    after    meta 1 -> root 7 -> branch 6 -> leaf 5, leaf 4            now free: 3, 8, 9

The old tree stays intact until the new meta page is written. A crash therefore leaves either the
old tree or the new one, and a reader that started earlier continues to see the old one. The cost of
a commit depends on the number of changed pages and the height of the tree, not on the file size.

etcd and bbolt can open our files, and we can open theirs.

Modules, in reading order: `page`, `meta`, `read_transaction` (key lookup); `free_pages`,
`write_transaction` (copy-on-write); `bolt_file` (commits), `database` (locking and replacing the
file).

Source: bbolt's page.go, node.go, tx.go, db.go; for the idea, Ohad Rodeh, B-trees, Shadowing, and
Clones (2008).
"""
