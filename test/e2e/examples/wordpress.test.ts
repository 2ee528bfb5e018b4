/** Takes the WordPress example through its life cycle. */
import { expect, test } from "vitest";
import { skipBrowserTests } from "../../engines/browser/chromium.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { openHttpsExample } from "./https-example.ts";

// The lab's repository lacks Debian's package php, which contains no programs.
const installPhpMetapackage = `set -e
mkdir -p /run/php-package/DEBIAN
printf 'Package: php\\nVersion: 2:8.2\\nArchitecture: all\\nMaintainer: lab\\nDescription: php\\n' >/run/php-package/DEBIAN/control
dpkg-deb -b /run/php-package && dpkg -i /run/php-package.deb`;

describeLab("the WordPress example", { timeout: 900_000 }, () => {
  const lab = labHosts(2);

  test.skipIf(skipBrowserTests)("serves its sites through a renewal, a reboot and a removal", async () => {
    const [web] = lab.hosts;
    const [blog, news] = ["blog.example.org", "news.example.org"];
    const passwords = { admin: "admin's $ecret word", backup: "the backup password" };
    const { project, edit, visit, expectRenewal } = await openHttpsExample(
      lab,
      "wordpress",
      [blog, news],
      {
        passwords,
      },
      ["Removing a step does not revoke access"],
    );
    const readTitle = async (domain: string) => (await visit(domain)).title();
    await web.must(installPhpMetapackage);

    await project.apply();
    await project.expectSettled();
    expect(project.read("terraform.tfstate")).not.toMatch(/ecret word|the backup password/);
    expect(await readTitle(news)).toBe("news");

    const page = await visit(blog, "/wp-login.php?redirect_to=/wp-admin/media-new.php?browser-uploader");
    // The login form clears the password field until it has focused the user name.
    await page.locator("#user_login:focus").fill("admin");
    await page.locator("#user_pass").fill(passwords.admin);
    await page.locator("#wp-submit").click();
    await page
      .locator("#async-upload")
      .setInputFiles({ name: "note.txt", mimeType: "text/plain", buffer: Buffer.from("uploaded") });
    await page.locator("#html-upload").click();
    await page.waitForURL(/upload\.php/);
    const upload = (await web.must("cd /srv/wordpress/blog && find wp-content -name note.txt")).trim();
    expect(await (await visit(blog, `/${upload}`)).textContent("body")).toBe("uploaded");

    await web.must(`cd /srv/wordpress/blog && echo '<?php echo 1;' | tee ${upload}.php >${upload}.phtml`);
    await web.must("runuser -u wp_blog -- ln -s /etc/passwd /srv/wordpress/blog/wp-content/link.txt");
    const fetchStatus = (path: string) => page.evaluate(async (url) => (await fetch(url)).status, `/${path}`);
    for (const path of [`${upload}.php`, `${upload}.phtml`, "license.txt/x.php", ".htaccess"])
      expect(await fetchStatus(path), path).toBe(404);
    expect(await fetchStatus("wp-content/link.txt")).toBe(403);
    expect(await fetchStatus("wp-content/themes/twentytwentythree/style.css")).toBe(200);

    // On the lab's overlay, files have another device than their directory, so restic would skip them as mounts.
    await web.must("cp -a /srv/wordpress /run/sites && mount --bind /run/sites /srv/wordpress");
    await project.follow("examples/wordpress");
    expect(await web.must("restic-backup dump latest /var/backups/mariadb.sql")).toContain("note.txt");
    expect(await web.must(`restic-backup dump latest /srv/wordpress/blog/${upload}`)).toBe("uploaded");

    await expectRenewal();

    await web.reboot();
    await expect.poll(() => readTitle(blog), { timeout: 90_000, interval: 2000 }).toBe("blog");

    edit(`, news = "${news}"`, "");
    await project.apply();
    await expect(visit(news)).rejects.toThrow("net::ERR_");
    expect(await readTitle(blog)).toBe("blog");
    expect(await web.must("mariadb -Ne 'SELECT user_login FROM news.wp_users'")).toBe("admin\n");
    await project.expectSettled();
    await project.destroy();
  });
});
