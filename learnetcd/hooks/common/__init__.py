"""The base classes that let one program run on either edition.

    CommonCluster       Cluster, LiveCluster        TinyCluster
    CommonMember        Member                      TinyMember
    CommonRequest       Request                     TinyRequest

Modules, in reading order: `cluster`, `member`, `request`, `v3_messages`.
"""
