# gets: No faults: me became the primary, but promotions went from 0 to 0.
def promote(etcd, me):
    count = etcd.get("promotions")
    etcd.put("primary", me)
    etcd.put("promotions", str(int(count) + 1))
