/** Triggers the diagnostic codes of the kinds that run scripts or control a run, and of the data sources. */
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { defineDiagnosticCases } from "./diagnostic-cases.ts";

describeLab("diagnostic codes of scripts, control steps and data sources", () => {
  const triggers = defineDiagnosticCases(labHosts(1));

  const withoutCommand = { settings: 'cwd = "/srv"', detail: 'Set "run", "argv" or "script"' };
  const withoutScript = {
    settings: 'run = "true"; interpreter = ["/bin/bash"]',
    detail: 'applies only to "script"',
  };
  const withTwoInputs = {
    settings: 'script = "true"; interpreter = ["/bin/bash"]; stdin = "a"',
    detail: "reads the script from standard input",
  };
  const withCrlf = { settings: String.raw`script = ": \r\n"`, detail: '"script" has CRLF line endings' };
  triggers("command", "missing-argument", withoutCommand);
  triggers("command", "interpreter-requires-script", withoutScript);
  triggers("command", "stdin-conflict", withTwoInputs);
  triggers("command", "carriage-returns-in-script", withCrlf);
  triggers("command_action", "missing-argument", withoutCommand);
  triggers("command_action", "interpreter-requires-script", withoutScript);
  triggers("command_action", "stdin-conflict", withTwoInputs);
  triggers("command_action", "carriage-returns-in-script", withCrlf);
  triggers("data.command", "missing-argument", withoutCommand);
  triggers("data.command", "interpreter-requires-script", withoutScript);
  triggers("data.command", "stdin-conflict", withTwoInputs);
  triggers("data.command", "carriage-returns-in-script", withCrlf);
  triggers("query", "missing-argument", withoutCommand);
  triggers("query", "interpreter-requires-script", withoutScript);
  triggers("query", "carriage-returns-in-script", withCrlf);
  const environment = 'environment = { PATH = "/usr/bin:/bin:$PATH" }';
  const withReference = { settings: `run = "true"; ${environment}`, detail: "literally" };
  triggers("command", "unexpanded-variable", withReference);
  triggers("command_action", "unexpanded-variable", withReference);
  triggers("data.command", "unexpanded-variable", withReference);
  triggers("query", "unexpanded-variable", withReference);
  triggers("custom", "unexpanded-variable", {
    settings: `name = "a"; read = "true"; want = "a"; create = "true"; ${environment}`,
    detail: "literally",
  });
  triggers("query", "query-warning", {
    settings: 'run = "echo mtu"; warning = "Pending:"',
    detail: "Pending:",
  });
  triggers("getent", "invalid-value", { settings: 'database = "shadow"', detail: "Set sensitive = true" });
  triggers("command", "command-blocked", {
    login: "plain",
    settings: 'run = "true"; creates = "/srv/closed/done"',
    phase: "apply",
    beforeApply: "install -d -m 700 /srv/closed",
    detail: "/srv/closed/done",
  });
  triggers("command", "unsafe-path", {
    settings: 'run = "touch /tmp/done"; creates = "/tmp/done"',
    phase: "apply",
    beforeApply: "install -o plain /dev/null /tmp/done",
    detail: "plain may have created /tmp/done in advance",
  });

  triggers("custom", "missing-argument", {
    settings: 'name = "a"; read = "true"; want = "a"',
    detail: 'Set "create", "update" or both',
  });
  triggers("custom", "partial-secret-comparison", {
    settings: 'name = "a"; read = "true"; update = "true"; secret_want = "{}"; compare = "json_subset"',
    detail: "cannot be used with secret_want",
  });
  triggers("custom", "comparison-paths-require-json", {
    settings: 'name = "a"; read = "true"; update = "true"; want = "a"; compare = "text"; ignore = ["b"]',
    detail: "only applies to JSON comparisons",
  });
  triggers("custom", "invalid-json", {
    settings: 'name = "a"; read = "true"; update = "true"; want = "{"; compare = "json"',
    detail: '"want" is compared as JSON',
  });

  triggers("http_request", "comparison-paths-require-json", {
    settings: 'url = "http://localhost/a"; body = "a"; compare = "text"; ignore = ["b"]',
    detail: "only applies to JSON comparisons",
  });
  triggers("http_request", "missing-argument", {
    settings: 'url = "http://localhost/a"',
    detail: 'Set either "body" or "secret_body"',
  });
  triggers("http_request", "invalid-json", {
    settings: 'url = "http://localhost/a"; body = "{"',
    detail: '"body" is compared as JSON',
  });

  triggers("assert", "assertion-will-fail", {
    settings: 'condition = false; message = "Too small."',
    detail: "Too small.",
  });
  triggers("assert", "assertion-failed", {
    settings: 'condition = false; message = "Too small."',
    phase: "apply",
    detail: "Too small.",
  });

  triggers("reboot", "reboot-unavailable", {
    login: "plain",
    settings: "",
    phase: "apply",
    detail: "requires root privileges",
  });

  triggers("wait_for", "missing-wait-condition", { settings: "", detail: "Set exactly one of" });
  triggers("wait_for_action", "missing-wait-condition", { settings: "", detail: "Set exactly one of" });
  triggers("wait_for", "missing-setting", { settings: 'path = "/a"; process = "nginx"', detail: "a port" });
  triggers("wait_for_action", "missing-setting", {
    settings: 'path = "/a"; ip_version = 4',
    detail: "a port",
  });
  triggers("wait_for_action", "missing-wait-url", {
    settings: "port = 80; http_status = [200]",
    detail: '"http_status" only applies to HTTP requests',
  });
  triggers("wait_for", "missing-wait-url", {
    settings: "port = 80; http_status = [200]",
    detail: '"http_status" only applies to HTTP requests',
  });

  triggers("data.file", "unsafe-path", {
    setUp: "install -o plain /dev/null /tmp/supplied",
    settings: 'path = "/tmp/supplied"',
    detail: "plain may have created /tmp/supplied in advance",
  });

  triggers("absent", "host-read-failed", {
    login: "plain",
    settings: 'path = "/srv/hidden/f"',
    phase: "apply",
    beforeApply: "install -d -m 700 /srv/hidden",
    detail: "in a directory that the user cannot access",
  });
});
