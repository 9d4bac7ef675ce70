r"""What Kubernetes stores in etcd, decoded for display.

etcd treats keys and values as opaque bytes, and so does the store in `learnetcd/etcd/store_v3/`.
This package only makes them readable in traces, views and `learnetcd ctl`:

    if mod(/registry/configmaps/default/hello)=0 then put ...=k8s\x00\n\x0f...
    create ConfigMap default/hello

Modules, in reading order: `keys`, the layout of `/registry`; `schema`, the fields that are decoded;
`values`, the decoder and encoder; `objects`, which describes objects and their changes; and
`writes`, the transactions that kube-apiserver sends.
"""
