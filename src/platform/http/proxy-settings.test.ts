import { expect, test } from "vitest";
import { readProxySettings, selectProxy } from "./proxy-settings.ts";

// The expected values are the results of Go's http.ProxyFromEnvironment.
test.each<[string, string, boolean]>([
  ["", "https://example.com", true],
  ["", "https://localhost:8443", false],
  ["", "https://app.localhost", true],
  ["", "https://127.8.0.1", false],
  ["", "https://[::1]", false],
  ["", "https://[::ffff:127.0.0.1]", false],
  ["a.test, *", "https://example.com", false],
  ["example.com", "https://example.com", false],
  [" other.test , EXAMPLE.com", "https://www.example.com", false],
  ["example.com", "https://badexample.com", true],
  [".example.com", "https://example.com", true],
  [".example.com", "https://www.example.com", false],
  ["*.example.com", "https://example.com", true],
  ["*.example.com", "https://a.b.example.com", false],
  ["example.com:443", "https://example.com", false],
  ["example.com:443", "https://example.com:8443", true],
  ["example.com:80", "http://example.com", false],
  [":443", "https://example.com", true],
  ["bücher.test", "https://xn--bcher-kva.test", false],
  ["10.0.0.0/8", "https://10.2.3.4:8443", false],
  ["10.1.2.3/16", "https://10.1.9.9", false],
  ["10.0.0.0/8", "https://11.0.0.1", true],
  ["10.0.0.0/33", "https://10.0.0.0", true],
  ["10.0.0.1", "https://10.0.0.1", false],
  ["10.0.0.1:80", "https://10.0.0.1", true],
  ["0.1", "https://10.0.0.1", true],
  ["2001:db8::/32", "https://[2001:db8::5]", false],
  ["::/0", "https://10.0.0.1", true],
  ["2001:db8:0::5", "https://[2001:db8::5]", false],
  ["[2001:db8::5]:443", "https://[2001:db8::5]", false],
  ["[2001:db8::5]:80", "https://[2001:db8::5]", true],
])("with NO_PROXY=%j, uses the proxy for %s: %j", (noProxy, url, isUsed) => {
  const proxy = selectProxy(new URL(url), { httpProxy: "proxy:3128", httpsProxy: "proxy:3128", noProxy });
  expect(proxy?.origin).toBe(isUsed ? "http://proxy:3128" : undefined);
});

test.each<[NodeJS.ProcessEnv, string, string | undefined]>([
  [{ HTTPS_PROXY: "upper", https_proxy: "lower" }, "https", "upper"],
  [{ HTTPS_PROXY: "", https_proxy: "lower" }, "https", "lower"],
  [{ HTTP_PROXY: "plain" }, "https", undefined],
  [{ HTTPS_PROXY: "secure" }, "http", undefined],
  [{ http_proxy: "plain" }, "http", "plain"],
  [{ http_proxy: "plain", no_proxy: "example.com" }, "http", undefined],
  [{ HTTP_PROXY: "plain", REQUEST_METHOD: "GET" }, "http", undefined],
])("selects the proxy from %j for %s", (environment, scheme, host) => {
  expect(selectProxy(new URL(`${scheme}://example.com`), readProxySettings(environment))?.host).toBe(host);
});

test.each(["http://ada:hunter2@", "http://hunter2:12/34@proxy", "socks5://ada:hunter2@proxy"])(
  "rejects the proxy address %s without quoting it",
  (httpsProxy) => {
    const select = () => selectProxy(new URL("https://example.com"), { httpsProxy });
    expect(select).toThrow("HTTPS_PROXY");
    expect(select).not.toThrow("hunter2");
  },
);
