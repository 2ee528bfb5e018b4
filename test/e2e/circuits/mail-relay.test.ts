/** Tests the life cycle of the ready-made circuit `mail_relay` with an SMTP server that requires a login. */
import { expect, onTestFinished, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createServerProject } from "./server-project.ts";
import { startSmtpServer } from "./smtp-server.ts";

describeLab("the mail_relay circuit", { timeout: 600_000 }, () => {
  const lab = labHosts(1);

  test("delivers local mail to a verified relay", async () => {
    const [host] = lab.hosts;
    const project = await createServerProject(lab.lab, lab.hosts);
    const address = host.address.replace(/\d+$/, "1");
    const pem = await host.must(`set -e
      echo ${address} smtp.example.org >>/etc/hosts
      command -v openssl >/dev/null || apt-get install -y openssl >&2
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=smtp.example.org -keyout /root/key -out /root/relay.crt
      cat /root/key /root/relay.crt`);
    const account = { user: "servers", password: "HUSH first:#$1" };
    const relay = await startSmtpServer(address, pem, account);
    onTestFinished(relay.close);
    const configure = (settings = "") =>
      project.configure(`module "mail_relay" {
        source   = "conn3x//mail_relay"
        relay    = "smtp.example.org"
        port     = ${relay.port}
        user     = "servers"
        password = "${account.password}"
        sender   = "servers@example.org"
        aliases  = { root = [sensitive("admin@example.org")] }
        settings = { ${settings} }
      }`);
    const send = (to: string, subject: string) =>
      host.must(`sendmail ${to}`, `Subject: ${subject}\n\nHello\n`);
    const expectMessage = (subject: string) =>
      expect
        .poll(() => relay.messages.find((text) => text.includes(`Subject: ${subject}`)), { timeout: 30_000 })
        .toMatch(/^MAIL FROM:<servers@example\.org>\nRCPT TO:<admin@example\.org>\n/);

    configure();
    const output = await project.apply();
    await project.expectSettled();
    expect(output + project.read("terraform.tfstate")).not.toContain("HUSH");
    expect(await host.must("stat -c %a /etc/postfix/conn3x-aliases")).toBe("640\n");
    expect(await host.must("ss -Hltn4 sport = :25")).toMatch(/^[^\n]* 127\.0\.0\.1:25 [^\n]*\n$/);
    await send("root", "first");
    await expect.poll(() => host.must("mailq"), { timeout: 30_000 }).toContain("certificate not verified");

    await host.must("cp /root/relay.crt /usr/local/share/ca-certificates && update-ca-certificates");
    account.password = "HUSH-second";
    configure();
    await project.apply();
    await host.must("postqueue -f");
    await expectMessage("first");

    configure('relay_host = "misspelt"');
    expect(await project.run(1, "apply", "-auto-approve")).toContain("unused parameter: relay_host");
    configure('smtpd_timeout = "never"');
    await project.run(1, "apply", "-auto-approve");
    expect(await host.must("cat /etc/postfix/main.cf")).not.toContain("never");
    await send("root@localhost", "second");
    await expectMessage("second");

    configure();
    await project.follow("circuits/mail_relay");

    const findPassword = "grep -rl HUSH /etc/postfix /var/lib/conn3x* || true";
    expect(await host.must(findPassword)).toContain("/etc/postfix/");
    project.configure("");
    await project.apply();
    expect(await host.must(`ss -Hltn sport = :25; ${findPassword}`)).toBe("");
  });
});
