/** Tests that the plan of a drop-in shows the list values that systemd keeps in effect. */
import { beforeAll, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { setUpSoftwareTests } from "../software/software-fixture.ts";

describeLab("a drop-in that adds to a list", () => {
  const { sh, settled, converge, remove } = setUpSoftwareTests();
  beforeAll(() =>
    sh(String.raw`cd /usr/lib/systemd/system; mkdir old.socket.d
printf '[Unit]\nAfter=a.target\n[Service]\nType=oneshot\nEnvironment=A=1\nExecStartPre=/bin/true\nExecStart=/bin/echo 7001\n' >old.service
printf '[Socket]\nListenStream=7001\n' >old.socket
printf '[Socket]\nListenDatagram=\nListenStream=7002\nListenDatagram=7003\n' >old.socket.d/1-vendor.conf
printf '[Timer]\nOnCalendar=2071-01-01\n' >old.timer
printf '[Path]\nPathExists=/7001\n' >old.path
systemctl daemon-reload`),
  );

  test.for<[type: string, lines: string, kept: readonly string[], reset?: string]>([
    ["socket", "ListenStream=127.0.0.1:7778", ["ListenStream=7002", "ListenDatagram=7003"], "ListenStream="],
    ["socket", "ListenStream=\nListenStream=127.0.0.1:7778", []],
    ["timer", "OnCalendar=2099-01-01", ["OnCalendar=2071-01-01"], "OnCalendar="],
    ["timer", "OnBootSec=\nOnCalendar=2099-01-01", []],
    ["path", "PathChanged=/new", ["PathExists=/7001"], "PathChanged="],
    ["service", "ExecStart=/bin/true", ["ExecStart=/bin/echo 7001"], "ExecStart="],
  ])("shows what old.%s keeps with %j", async ([type, lines, kept, reset]) => {
    const settings = (text: string) => ({
      name: `old.${type}`,
      drop_in: "5-own",
      content: `[${type[0]!.toUpperCase()}${type.slice(1)}]\n${text}\n`,
    });
    const listOldValues = async () =>
      (await sh(`systemctl show -p Listen,TimersCalendar,Paths,ExecStart old.${type}`)).match(
        /700\d|2071/g,
      ) ?? [];
    const first = await settled("systemd_unit", settings(lines));
    expect((await listOldValues()).sort()).toEqual(kept.map((value) => /\d{4}/.exec(value)![0]));
    const note = `keeps ${kept.join(", ")} in effect. To reset the list, put the line "${reset}" first`;
    expect(first.decision.besides).toEqual(reset && [note]);
    const edited = await converge("systemd_unit", settings(`${lines}\n# edited`), first);
    expect(edited.decision.besides).toEqual(reset && [note]);
    const second = await converge("systemd_unit", settings(`${reset ?? ""}\n${lines}`), edited);
    expect([second.decision.besides, await listOldValues()]).toEqual([undefined, []]);
    await remove("systemd_unit", second);
  });

  test("shows nothing for the lists that drop-ins usually extend", async () => {
    const content = "[Unit]\nAfter=b.target\n[Service]\nEnvironment=B=1\nExecStartPre=/bin/echo\n";
    const { decision } = await settled("systemd_unit", { name: "old.service", drop_in: "more", content });
    expect(decision.besides).toBeUndefined();
  });
});
