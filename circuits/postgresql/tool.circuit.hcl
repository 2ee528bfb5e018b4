# The script with which the module, the switchover procedure and the boot change the role of a server. It never deletes a
# data directory, except for its own unfinished copy.
locals {
  tool_peers = join(" ", [for name, address in local.members : "${name}=${address}"])

  tool_script = <<-EOT
    action=$${1-} target=$${2-}
    ${local.describe_cluster}
    fail() { echo "$*" >&2; exit 1; }
    sql() { pg ${local.bin_directory}/psql -XAtq -p ${var.port} -v ON_ERROR_STOP=1 -c "$1"; }
    is_running() { pg ${local.bin_directory}/pg_ctl status -D "$data" >/dev/null 2>&1; }
    is_streaming() { [ "$(sql "SELECT status FROM pg_stat_wal_receiver" 2>/dev/null)" = streaming ]; }
    mark() { mkdir -p "$${1%/*}" && : >"$1"; }
    retry() { deadline=$(($(date +%s) + $1)); shift; until "$@"; do [ "$(date +%s)" -lt "$deadline" ] || return 1; sleep 0.1; done; }
    to_number() { echo $((0x$${1%/*} * 0x100000000 + 0x$${1#*/})); }

    list_peers() { for peer in ${local.tool_peers}; do [ "$${peer%%=*}" = "$self" ] || echo "$${peer%%=*}"; done; }
    login() { for peer in ${local.tool_peers}; do [ "$${peer%%=*}" != "$1" ] || echo "host=$${peer#*=} ${local.peer_login}"; done; }

    read_own() { own=$(describe) || exit; set -- $own; role=$1 system=$${2-} timeline=$${3-0}; }

    # Sets peer_role, peer_system, peer_timeline and peer_position. It fails if the peer does not answer.
    read_peer() {
      answer=$(pg ${local.bin_directory}/psql -XAtw -F ' ' -c IDENTIFY_SYSTEM -c 'SHOW transaction_read_only' "$(login "$1") replication=true" 2>/dev/null |
        tr -s ' \n' ' ' | grep -Ex '[0-9]+ [0-9]+ [0-9A-F]+/[0-9A-F]+ (on|off) ') || return
      set -- $answer
      peer_system=$1 peer_timeline=$2 peer_position=$(to_number "$3") peer_role=primary
      [ "$4" = off ] || peer_role=standby
    }

    answers_as_primary() { read_peer "$1" && [ "$peer_role" = primary ]; }

    # Sets successor to a peer on a later timeline, and silent to the peers that do not answer.
    find_successor() {
      successor= silent=
      for name in $(list_peers); do
        if ! read_peer "$name"; then silent="$silent $name"
        elif [ "$peer_system" = "$system" ] && [ "$peer_timeline" -gt "$timeline" ]; then successor=$name; fi
      done
    }
    refuse_if_replaced() {
      find_successor
      [ -z "$successor" ] || fail "$successor has replaced this primary. Set replication.primary to the current primary, and run the switchover procedure for it, which rejoins $self."
    }

    # A complete copy gets another name, so that an interrupted run can tell it from an unfinished one.
    copy_from() {
      answers_as_primary "$1" ||
        fail "$1 does not answer as a primary. Apply it first, and check that it listens on its address and that its firewall admits $self."
      [ ! -e "$data.copy" ] || return 0
      pg rm -rf "$data.partial" &&
        pg ${local.bin_directory}/pg_basebackup -w -c fast -d "$(login "$1")" -D "$data.partial" &&
        pg touch "$data.partial/standby.signal" && pg mv -T "$data.partial" "$data.copy" || exit
    }
    switch_to_copy() {
      kept=$data.kept-$(date +%Y%m%dT%H%M%S)
      pg sh -c '{ [ ! -e "$1" ] || mv -T "$1" "$2"; } && mv -T "$1.copy" "$1"' sh "$data" "$kept" || exit
      echo "The previous data directory is kept in $kept."
    }
    start_standby() {
      rm -f ${local.new_marker} ${local.confirmed_marker}
      systemctl start ${local.unit} && retry 60 is_streaming || fail "$self does not receive changes from the primary. See /var/log/postgresql."
    }

    # The state may not know that a standby has data, so a primary also checks the peers themselves before it is initialised.
    prepare() {
      for name in $([ "$target" != "$self" ] || list_peers); do
        if read_peer "$name" && { [ "$peer_role" = standby ] || [ "$peer_timeline" -gt 1 ]; }; then
          fail "$name holds data, so $self is not initialised. Run the switchover procedure for $name, and set replication.primary to it."
        fi
      done
      [ -e "$data" ] || mark ${local.new_marker} || exit
      [ ! -x ${local.bin_directory}/initdb ] || pg_createcluster ${var.major_version} main
    }

    # The declared primary may start although a peer is down.
    confirm() {
      rm -f ${local.new_marker}
      read_own
      refuse_if_replaced
      mark ${local.confirmed_marker}
    }

    # After a boot, a primary waits until every peer shows that it has not been promoted.
    guard() {
      read_own
      [ "$role" = primary ] || return 0
      until [ -e ${local.confirmed_marker} ]; do
        refuse_if_replaced
        [ -n "$silent" ] || { mark ${local.confirmed_marker}; return; }
        [ "$silent" = "$${reported-}" ] || echo "Waiting for$silent, which may have been promoted. If it has not, apply the configuration."
        reported=$silent
        sleep 1
      done
    }

    clone() {
      read_own
      if [ "$role" != standby ]; then
        [ "$role" = none ] || fail "$self holds data, so it is not cloned."
        copy_from "$target"
        systemctl stop ${local.unit} || exit
        read_own
        [ "$role" = none ] || fail "$self has received data, so it is not cloned."
        switch_to_copy
      fi
      start_standby
    }

    # The file comes first, so that the server is a standby whenever it starts again. A clean shutdown sends all WAL.
    demote() {
      read_own
      [ "$role" = primary ] || return 0
      find_successor
      if [ -n "$successor" ] || ! is_running; then
        rm -f ${local.confirmed_marker}
        systemctl stop ${local.unit}
        return
      fi
      sql CHECKPOINT && position=$(to_number "$(sql 'SELECT pg_current_wal_flush_lsn()')") || exit
      has_caught_up() { read_peer "$target" && [ "$peer_role $peer_system" = "standby $system" ] && [ "$peer_position" -ge "$position" ]; }
      retry 30 has_caught_up || fail "$target is not a standby that has caught up, so $self stays the primary."
      # The target could not tell a silent standby from a primary, and would refuse its promotion.
      find_successor
      [ -z "$silent" ] || fail "No answer from$silent, so $self stays the primary. Start that server, or remove its host from the circuit and apply."
      pg touch "$data/standby.signal" && rm -f ${local.confirmed_marker} || exit
      systemctl stop ${local.unit} && systemctl --no-block start ${local.unit}
    }

    # Sets silent to the peers that do not answer. It fails if a peer has changes that this server lacks.
    has_everything() {
      silent= position=$(to_number "$(sql 'SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())')")
      for name in $(list_peers); do
        read_peer "$name" || { silent="$silent $name"; continue; }
        [ "$peer_system" = "$system" ] || { silent="$silent $name"; continue; }
        [ "$peer_role" = standby ] || fail "$name is still a primary, so $self is not promoted. Include $name in the run."
        [ "$peer_position" -le "$position" ] || return
      done
    }
    is_ready() { has_everything && [ -z "$silent" ]; }
    promote() {
      read_own
      [ "$role" != primary ] || return 0
      [ "$role" = standby ] && is_running || fail "$self is not a running standby."
      if ! retry 10 is_ready; then
        has_everything || fail "$name has changes that $self lacks. Run the procedure for $name instead."
        last=$(sql "SELECT coalesce(date_trunc('second', pg_last_xact_replay_timestamp())::text, 'the start of this standby')")
        loss="the transactions that$silent may have committed after $last"
        [ -z "$silent" ] || [ "$target" = accept-data-loss ] ||
          fail "No answer from$silent. A failover loses $loss. Make sure that the old primary is off, and set accept_data_loss = true."
        [ -z "$silent" ] || echo "The failover has lost $loss."
      fi
      mark ${local.confirmed_marker} && [ "$(sql 'SELECT pg_promote(true, 300)')" = t ] && sql CHECKPOINT
    }

    # A server whose history has diverged, or that has fallen too far behind, gets a new copy.
    rejoin() {
      read_own
      answers_as_primary "$target" || fail "$target is not a primary. Run the procedure again, for $target or for the old primary."
      [ "$role" != none ] || return 0
      [ "$peer_system" = "$system" ] || fail "$self holds another cluster than $target."
      if [ "$role" = standby ]; then
        systemctl start ${local.unit} && retry 30 is_streaming && return
      fi
      systemctl stop ${local.unit} || exit
      copy_from "$target"
      switch_to_copy
      start_standby
    }

    # A standby cannot start with lower limits than the primary's, so it must first receive a decrease from the primary.
    has_limits() {
      for limit in max_connections max_worker_processes max_wal_senders max_prepared_transactions max_locks_per_transaction; do
        required=$(control "$(echo "$limit" | sed s/transaction/xact/) setting") || exit
        [ "$(pg ${local.bin_directory}/postgres -D ${local.config_directory} -C "$limit")" -ge "$required" ] || return
      done
    }
    await_limits() {
      read_own
      [ "$role" != standby ] || retry 60 has_limits || fail "The primary still has a higher $limit. Apply the primary first."
    }

    disconnect() {
      is_running || return 0
      sql "SELECT pg_terminate_backend(pid) FROM pg_stat_replication WHERE usename = 'replicator' AND application_name <> 'pg_basebackup'" >/dev/null
    }

    # A standby that has replayed all that it has received has no lag, however old the last transaction is.
    metrics() {
      directory=/var/lib/prometheus/node-exporter
      [ -d "$directory" ] || return 0
      lag=$(sql "SELECT CASE
        WHEN NOT pg_is_in_recovery() THEN '0'
        WHEN NOT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming') THEN '+Inf'
        WHEN pg_last_wal_receive_lsn() <= pg_last_wal_replay_lsn() THEN '0'
        ELSE coalesce(extract(epoch FROM now() - pg_last_xact_replay_timestamp())::text, '+Inf') END" 2>/dev/null) || lag=+Inf
      file=$(mktemp "$directory/postgresql.XXXXXX") && echo "postgresql_replication_lag_seconds $lag" >"$file" &&
        chmod 644 "$file" && mv -T "$file" "$directory/postgresql.prom"
    }

    case $action in
      status) describe ;;
      await-limits) await_limits ;;
      can-clone) answers_as_primary "$target" ;;
      prepare | confirm | guard | clone | demote | promote | rejoin | disconnect | metrics) "$action" ;;
      *) fail "usage: postgresql-replication status" ;;
    esac
  EOT
}
