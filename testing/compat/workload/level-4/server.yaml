# The variable is not set, so events stay in the outbox.
openlineage: {url: "env:UNSET_LINEAGE_URL"}
