import { expect, test } from "vitest";
import { SecretLocator } from "./locate-secrets.ts";

const redact = (text: string) => new SecretLocator().redact(text);

test.each([
  ["password = §", "two words; and more"],
  ["DB_PASS=§", "$ecr3t!"],
  ["# old_password: §", "hunter2"],
  ['Environment="API_TOKEN=§"', "abcdef"],
  ['{"clientSecret":"§"}', "letmein"],
  ["$db['password'] = '§';", "letmein"],
  ["  auth_password §", "letmein"],
  ["define( 'NONCE_KEY', '§' );", "a|b c#d"],
  ["hmac_key: §", "tulip-rose-4711"],
  ["rocommunity §", "notpublic"],
  ["user=me,pass=§", "abc"],
  ["dsn = postgres://app:§@db/shop", "p/ss@word"],
  ["url = https://§@git.example.org/a.git", "longtokenvalue"],
  ["mysqldump -u root -p§ shop", "letmein"],
  ["redis-cli -h db -a § save", "letmein"],
  ["backup --api-key § --all", "letmein"],
  ['proxy_set_header Authorization "Bearer §";', "abcdefghijklmnop"],
  ["alice:§", "$apr1$abcdefgh$0123456789abcdefghijkl"],
  ["signature §", "Zx81kQp0Lm3Vt7Rb2Nc9Wd4Y"],
  ["cookie §", "9f86d081884c7d659a2feaa0c55ad015"],
  ["db:\n  password: |\n    §\n  user: app", "let me\n    in"],
  ["password:\n  §\nuser: app", "letmein"],
  ['password = """\n§"""', "letmein"],
  ["PASSWORD='§'", "$uperman"],
  ["DB_PASSWORD_PROD=§", "letmein"],
  ["- name: DB_PASSWORD\n  value: §", "letmein"],
  ['192.0.2.1 %any : PSK "§"', "letmein"],
  ['key "rndc" { secret "§"; };', "letmein"],
  ["default login alice password §", "letmein"],
  ["createUser monitor SHA §", "letmein AES letmein"],
  ["user app on >§ ~*", "letmein"],
  ["mongodump -u app -p § --out /srv", "letmein"],
  ["smbclient //nas/a -U app%§", "letmein"],
  ["openssl enc -pass pass:§", "letmein"],
  ["dsn = app:§@tcp(db:3306)/shop", "letmein"],
  ["<adminPassword>§</adminPassword>", "letmein"],
  [
    "§\nrest",
    "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\nabcd\n-----END RSA PRIVATE KEY-----",
  ],
])("finds the whole secret in %s", (form, secret) => {
  expect(redact(form.replace("§", () => secret))).toBe(form.replace("§", "(secret)"));
});

test.each([
  "PasswordAuthentication no\nPermitRootLogin prohibit-password\nPort 22",
  "Ciphers chacha20-poly1305@openssh.com,aes256-gcm@openssh.com\nKexAlgorithms sntrup761x25519-sha512@openssh.com",
  "ssl_ciphers ECDHE-ECDSA-AES128-GCM-SHA256:TLS_CHACHA20_POLY1305_SHA256;",
  "proxy_pass http://127.0.0.1:8080;\nfastcgi_pass unix:/run/php/php8.2-fpm.sock;\nserver_tokens off;",
  "ProxyPass / http://localhost:3000/",
  "ssl_certificate_key /etc/ssl/private/shop.key;\nprivate_key = /etc/shop/key.pem",
  "deploy ALL=(ALL) NOPASSWD: ALL",
  "password\t[success=1 default=ignore]\tpam_unix.so obscure try_first_pass yescrypt",
  '# METHOD can be "md5", "password", "scram-sha-256"\ngpgkey=https://example.org/2024.asc',
  "passwd:         files systemd",
  "# Set the password of the administrator before the first start.",
  'PGPASSWORD="$DB_PASSWORD" pg_dump shop\npassword =\nport = 5432',
  `20220714110357 2 6 100 2047 2 ${"DA57B18976E9C55C".repeat(32)}`,
  "UUID=3e6be9de-8139-11d1-9106-a43f08d823a6",
  "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl alice",
  "-----BEGIN CERTIFICATE-----\nMIIBszCCAVmgAwIBAgIUZx81kQp0Lm3Vt7Rb2Nc9Wd4Y\n-----END CERTIFICATE-----",
  "secret:\n  name: shop\nallow fe80::/10;\nallow 2001:db8::/32;\nPASSWORD_MIN_LENGTH=8\nTOKEN_FILE=/run/token",
  "include /usr/lib/x86_64-linux-gnu/perl5/5.36/auto;",
])("leaves ordinary configuration alone: %s", (text) => {
  expect(redact(text)).toBe(text);
});

test("ignores the lines of the stock file", () => {
  const stock = "# password = example\n";
  expect(new SecretLocator().locate(`${stock}password = real\n`, stock)).toEqual([{ start: 32, end: 36 }]);
});

test("finds a secret without any context if another text has revealed it", () => {
  const locator = new SecretLocator();
  locator.learn("password = tulip-4711\ndb_password = postgres\n");
  expect(locator.redact("backup postgres tulip-4711")).toBe("backup postgres (secret)");
});
