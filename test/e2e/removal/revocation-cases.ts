/** @module One case for each way in which a kind grants access. The programs that enforce the access decide whether it works. */
import { mysql, psql } from "../../contract/database-cases.ts";

export interface AccessCase {
  /** Prefixes the names of the case's accounts and objects. */
  readonly prefix: string;
  /** The block of the step. `local.name` stands for the name. */
  readonly block: string;
  /** Returns the script that creates the prerequisites of the step. */
  readonly prepare?: (name: string) => string;
  /** Returns the script that grants the access before the step adopts it. */
  readonly grant: (name: string) => string;
  /** Returns a script that succeeds if the access works. */
  readonly probe: (name: string) => string;
  /** Whether the access is the login of an account, which stays if the account was adopted. */
  readonly isLogin?: true;
  /** Whether the access that Conn3x granted outlasts a destroy, because the object is kept by default. */
  readonly isKept?: true;
}

/** The hash of the password `word`. */
const hash = "$5$salt$h/7Zr.6Jk/Yek5pgiWNJ/ymZJAZLBbwl.Q90ZedYE67";
const addUser = (name: string) => `useradd ${name}`;
const sudo = (name: string) => `runuser -u ${name} -- sudo -n true`;
const asRole = (name: string, sql: string) =>
  `cd / && runuser -u postgres -- psql -XqAt -h 127.0.0.1 -U ${name} -d postgres -c '${sql}'`;

// By default, PAM and su delay each refused password by seconds.
export const hostSetUp = `sed -i 's/pam_unix.so/& nodelay/' /etc/pam.d/common-auth && echo 'FAIL_DELAY 0' >>/etc/login.defs
groupadd admins && echo '%admins ALL=NOPASSWD: ALL' >/etc/sudoers.d/admins
mkdir -p /srv/private /srv/keys && DEBIAN_FRONTEND=noninteractive apt-get install -y acl`;

export const hostCases: readonly AccessCase[] = [
  {
    prefix: "key",
    block: 'authorized_key {\nuser = "root"\nkey = file("${path.root}/${local.name}.pub")\n}',
    prepare: (name) => `ssh-keygen -qt ed25519 -N '' -f /srv/keys/${name}`,
    grant: (name) => `cat /srv/keys/${name}.pub >>/root/.ssh/authorized_keys`,
    probe: (name) =>
      `ssh -nqF none -i /srv/keys/${name} -o BatchMode=yes -o KexAlgorithms=curve25519-sha256 -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null root@127.0.0.1 true`,
  },
  {
    prefix: "sudo",
    block:
      'sudoers {\nname = local.name\nusers = [local.name]\ncommands = ["/usr/bin/true"]\nnopasswd = true\n}',
    prepare: addUser,
    grant: (name) => `echo '${name} ALL=NOPASSWD: ALL' >/etc/sudoers.d/${name}`,
    probe: sudo,
  },
  {
    prefix: "groups",
    block: 'user {\nname = local.name\ngroups = ["admins"]\n}',
    grant: (name) => `useradd -G admins ${name}`,
    probe: sudo,
    isKept: true,
  },
  {
    prefix: "login",
    block: `user {\nname = local.name\npassword_hash = "${hash}"\n}`,
    grant: (name) => `useradd -p '${hash}' ${name}`,
    probe: (name) => `echo word | runuser -u plain -- su ${name} -c true`,
    isLogin: true,
    isKept: true,
  },
  {
    prefix: "members",
    block: 'group {\nname = "g${local.name}"\nmembers = [local.name]\n}',
    prepare: (name) => `${addUser(name)} && echo '%g${name} ALL=NOPASSWD: ALL' >/etc/sudoers.d/${name}`,
    grant: (name) => `groupadd -U ${name} g${name}`,
    probe: sudo,
    isKept: true,
  },
  {
    prefix: "acl",
    block: 'acl {\npath = "/srv/private/${local.name}"\nentry = "user:plain"\npermissions = "r"\n}',
    prepare: (name) => `install -m 600 /dev/null /srv/private/${name}`,
    grant: (name) => `setfacl -m u:plain:r /srv/private/${name}`,
    probe: (name) => `runuser -u plain -- cat /srv/private/${name}`,
  },
];

// Debian's wrapper around psql takes longer than the queries.
export const databaseSetUp = `DEBIAN_FRONTEND=noninteractive apt-get install -y postgresql mariadb-server
sed -i '1i host all all 127.0.0.1/32 trust' /etc/postgresql/*/main/pg_hba.conf
ln -s /usr/lib/postgresql/*/bin/psql /usr/local/bin/ && systemctl restart postgresql mariadb
${psql("CREATE ROLE readers; CREATE TABLE shared (); GRANT SELECT ON shared TO readers")}
${mysql("CREATE DATABASE shop; CREATE TABLE shop.orders (id INT)")}`;

export const databaseCases: readonly AccessCase[] = [
  {
    prefix: "role",
    block: "postgresql_role {\nname = local.name\nlogin = true\n}",
    grant: (name) => psql(`CREATE ROLE ${name} LOGIN`),
    probe: (name) => asRole(name, "SELECT 1"),
    isLogin: true,
    isKept: true,
  },
  {
    prefix: "memberof",
    block: 'postgresql_role {\nname = local.name\nmember_of = ["readers"]\n}',
    grant: (name) => psql(`CREATE ROLE ${name} IN ROLE readers`),
    probe: (name) => psql(`SET ROLE ${name}; TABLE shared`),
    isKept: true,
  },
  {
    prefix: "pgrant",
    block:
      'postgresql_grant {\nrole = local.name\ndatabase = "postgres"\non = "table"\nobject = "shared"\nprivileges = ["SELECT"]\n}',
    prepare: (name) => psql(`CREATE ROLE ${name} LOGIN`),
    grant: (name) => psql(`GRANT SELECT ON shared TO ${name}`),
    probe: (name) => asRole(name, "TABLE shared"),
  },
  {
    prefix: "myuser",
    block: 'mysql_user {\nname = local.name\npassword = "word"\n}',
    grant: (name) => mysql(`CREATE USER ${name}@localhost IDENTIFIED BY 'word'`),
    probe: (name) => `mysql -u${name} -pword -e 'DO 1'`,
    isLogin: true,
    isKept: true,
  },
  {
    prefix: "mygrant",
    block: 'mysql_grant {\nuser = local.name\ndatabase = "shop"\nprivileges = ["SELECT"]\n}',
    prepare: (name) => mysql(`CREATE USER ${name}@localhost`),
    grant: (name) => mysql(`GRANT SELECT ON shop.* TO ${name}@localhost`),
    probe: (name) => `mysql -u${name} -e 'SELECT * FROM shop.orders'`,
  },
];
