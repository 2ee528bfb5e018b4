/** Tests that applies keep the content that Conn3x did not write, for the kinds that manage system files. */
import { beforeAll } from "vitest";
import { contentCases } from "../../contract/foreign-content/content-cases.ts";
import { contentSuite, defineLossControl } from "../../contract/foreign-content/content-suite.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabStage } from "../lab-contract.ts";

describeLab("content that Conn3x did not write", () => {
  const lab = labHosts(1);
  const labHost = createLabStage(lab);
  const stage = () => ({
    ...labHost(),
    directories: ["/etc", "/home", "/var/spool"],
    store: "/var/lib/conn3x-copies",
  });
  beforeAll(() =>
    lab.hosts[0].must(`set -e; apt-get install -y --no-install-recommends curl kmod nftables openssl
install -d -m 700 -o plain ~plain/.ssh; install -m 600 -o plain /dev/null ~plain/.ssh/authorized_keys
echo '127.0.1.1 one.example.com two' >>/etc/hosts
mkdir -p /srv/www; for name in one two; do echo $name >/srv/www/$name; done
systemd-run busybox httpd -f -p 127.0.0.1:8080 -h /srv/www`),
  );

  defineLossControl(stage);
  contentSuite(
    stage,
    contentCases.filter(({ needsLab }) => needsLab),
  );
});
