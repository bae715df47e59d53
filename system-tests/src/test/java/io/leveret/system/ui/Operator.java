package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.openqa.selenium.By;
import org.openqa.selenium.Cookie;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

/** A person who uses the pages of a cluster in a real browser. The screenshots are in {@code target/screenshots}. */
final class Operator implements AutoCloseable {
    private static final Path CHROMIUM = Path.of("/usr/bin/chromium");
    private static final Path DRIVER = Path.of("/usr/bin/chromedriver");
    private static final Path SCREENSHOTS = Path.of("target/screenshots");

    private final ChromeDriver browser;
    private final String admin;

    Operator(Cluster cluster) throws Exception {
        this(cluster.adminUrl());
    }

    Operator(String admin) throws Exception {
        Requirement.needs("chromium-driver", DRIVER.toString(), "--version");
        this.admin = admin;
        this.browser = open();
    }

    private static ChromeDriver open() throws IOException {
        Files.createDirectories(SCREENSHOTS);
        ChromeOptions options = new ChromeOptions();
        options.setBinary(CHROMIUM.toString());
        // The CA of the tests is in no trust store.
        options.setAcceptInsecureCerts(true);
        options.addArguments(
                "--headless=new",
                "--window-size=1400,1400",
                "--hide-scrollbars",
                "--no-sandbox",
                "--disable-dev-shm-usage",
                "--disable-gpu",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync");
        return new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(DRIVER.toFile())
                        .withTimeout(Duration.ofSeconds(120))
                        .build(),
                options);
    }

    void logsIn() {
        logsInFor("/login");
    }

    /** Follows a link, and fills in the login form that it leads to. */
    void logsInFor(String path) {
        logsInFor(path, "guest", "guest");
    }

    void logsInFor(String path, String user, String password) {
        opens(path);
        browser.findElement(By.id("u")).sendKeys(user);
        browser.findElement(By.id("p")).sendKeys(password);
        browser.findElement(By.cssSelector("button.go")).click();
        reads("nav.tabs", "Overview");
    }

    void opens(String path) {
        browser.get(admin + path);
    }

    /** Keeps the scripts of all further pages from running. {@link #runScript} still works. */
    void disablesScripts() {
        browser.executeCdpCommand("Emulation.setScriptExecutionDisabled", Map.of("value", true));
    }

    void reloads() {
        browser.navigate().refresh();
    }

    /** Clicks the first link, button or heading with this text. */
    void clicks(String text) {
        await().until(() -> {
            browser.findElement(By.xpath(
                            "//*[self::a or self::button or self::h2 or self::summary][normalize-space(text())='" + text
                                    + "']"))
                    .click();
            return true;
        });
    }

    /** Clicks the button with this text inside an element. */
    void clicks(String selector, String text) {
        await().until(() -> {
            browser.findElement(By.cssSelector(selector))
                    .findElement(By.xpath(".//button[normalize-space(text())='" + text + "']"))
                    .click();
            return true;
        });
    }

    /** Opens the panel with this title, unless it is open. */
    void unfolds(String title) {
        browser.findElements(By.xpath("//details[not(@open)]/summary[.='" + title + "']"))
                .forEach(WebElement::click);
    }

    /** Opens the details of the overview's problem of this kind, once it is listed. */
    void unfoldsProblem(String kind) {
        await().until(() -> {
            browser.findElement(By.cssSelector("[data-kind=" + kind + "] summary"))
                    .click();
            return true;
        });
    }

    /** Replaces the text of the field with this label, or chooses an option. */
    void enters(String label, String text) {
        WebElement field = browser.findElement(
                By.xpath("//*[@aria-label='" + label + "' or @id=//label[.='" + label + "']/@for]"));
        if (field.getTagName().equals("input")) {
            field.clear();
        }
        field.sendKeys(text);
    }

    /** Waits until an element has all these words, and returns its text. It does not reload the page. */
    String reads(String selector, String... words) {
        AtomicReference<String> text = new AtomicReference<>();
        await().alias(selector).untilAsserted(() -> {
            text.set(browser.findElement(By.cssSelector(selector)).getText());
            assertThat(text.get()).contains(words);
        });
        return text.get();
    }

    Object runScript(String script, Object... arguments) {
        return browser.executeScript(script, arguments);
    }

    String address() {
        return browser.getCurrentUrl();
    }

    Set<Cookie> cookies() {
        return browser.manage().getCookies();
    }

    /** Those of all sites. */
    void forgetsCookies() {
        browser.executeCdpCommand("Network.clearBrowserCookies", Map.of());
    }

    void picture(String name) throws IOException {
        Files.write(SCREENSHOTS.resolve(name + ".png"), browser.getScreenshotAs(OutputType.BYTES));
    }

    /** The targets of the links that match, as the page has them. */
    List<String> links(String selector) {
        return await().until(
                        () -> browser.findElements(By.cssSelector(selector)).stream()
                                .map(each -> each.getDomAttribute("href"))
                                .toList(),
                        found -> !found.isEmpty());
    }

    /**
     * Takes pictures of the whole page, light and dark, on a screen of this width.
     *
     * @return the width that the page needs, in pixels
     */
    int pictures(String name, int width) throws IOException {
        screen(width, 600);
        screen(width, size("scrollHeight"));
        for (String scheme : List.of("dark", "light")) {
            browser.executeCdpCommand(
                    "Emulation.setEmulatedMedia",
                    Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
            picture(name + "-" + width + "-" + scheme);
        }
        return size("scrollWidth");
    }

    /** Returns a property of an element's bounding box, such as "bottom", on a screen of this width. */
    int measures(String selector, String property, int width) {
        screen(width, 600);
        String script =
                "scrollTo(0, 0); return document.querySelector(arguments[0]).getBoundingClientRect()[arguments[1]]";
        return ((Number) browser.executeScript(script, selector, property)).intValue();
    }

    /** A window cannot be as narrow as a phone. */
    private void screen(int width, int height) {
        browser.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    private int size(String property) {
        return ((Number) browser.executeScript("return document.documentElement." + property)).intValue();
    }

    /** Tries again while an element is not there yet, or a refresh has just replaced it. */
    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptionsInstanceOf(WebDriverException.class);
    }

    @Override
    public void close() {
        browser.quit();
    }
}
