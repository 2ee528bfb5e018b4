import { expect, test } from "vitest";
import { observeObject } from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { containerKind } from "./container.ts";
import { expandPorts, normalizeImage, normalizeVolume } from "./image-port-volume-syntax.ts";
import { renderQuadlet } from "./quadlet.ts";

test.each([
  ["docker.io/library/nginx", "nginx:latest"],
  ["localhost:5000/web", "localhost:5000/web:latest"],
  ["localhost:5000/web:1@sha256:ab", "localhost:5000/web@sha256:ab"],
])("normalises the image %s to %s", (image, short) => expect(normalizeImage(image)).toBe(short));

test.each([
  ["80", ["80"]],
  ["0.0.0.0:8080:80/tcp", ["8080:80"]],
  ["[::1]:53-54:63-64/udp", ["[::1]:53:63/udp", "[::1]:54:64/udp"]],
  ["127.0.0.1::80", ["127.0.0.1::80"]],
  ["80-82:80", []],
  ["70000:80", []],
  ["http", []],
])("expands the port mapping %s to %j", (text, ports) => expect(expandPorts(text)).toEqual(ports));

test.each([
  ["/srv//a/:/b/:rw", "/srv/a:/b"],
  ["data:/b:z,ro", "data:/b:ro,z"],
])("normalises the volume %s to %s", (text, plain) => expect(normalizeVolume(text)).toBe(plain));

test("renders a quadlet without secrets and escapes systemd specifiers and variables", () => {
  const settings = {
    name: "web",
    image: "web:1",
    command: ["sh", "-c", 'echo "$A"'],
    environment: { A: "50%\n[Service]" },
    secret_environment: { B: "hush" },
    ports: ["81:80"],
    user: "7:7",
    restart: "unless-stopped",
    volumes: [],
    networks: [],
    labels: {},
    options: [],
    isUserSet: true,
  };
  const text = renderQuadlet(settings);
  expect(text.replace(/^Label=conn3x.*\n/m, "")).toBe(String.raw`# Managed by Conn3x.
[Container]
ContainerName=web
Image=web:1
Exec=sh -c "echo \"$$A\""
Environment="A=50%%\n[Service]"
EnvironmentFile=/etc/containers/systemd/web.secrets.env
PublishPort=81:80
PodmanArgs=--user=7:7

[Service]
Restart=always

[Install]
WantedBy=multi-user.target
`);
});

test.each([
  [["5e0f2"], "app"],
  [["5e0f2", "d1688"], null],
  [[], null],
])("reads the connection to d1688 among the networks %j as broken: %j", (networkIds, broken) => {
  const container = {
    Image: "sha256:ab",
    State: { Status: "exited" },
    Config: { Image: "web:1" },
    HostConfig: { NetworkMode: "app" },
    NetworkSettings: { Networks: { app: { NetworkID: "d1688", EndpointID: "" } } },
    Mounts: [],
  };
  const object = testObject(containerKind, { name: "web", image: "web:1", networks: ["app"] });
  const facts = { engine: "docker", container, images: [], networkIds };
  expect(observeObject(containerKind, object, facts).broken_connections).toBe(broken);
});
