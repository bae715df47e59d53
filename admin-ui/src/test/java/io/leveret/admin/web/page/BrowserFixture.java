package io.leveret.admin.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriver;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.support.ui.ExpectedConditions;
import org.openqa.selenium.support.ui.Wait;
import org.openqa.selenium.support.ui.WebDriverWait;

/** Runs Chromium, logs it in for each test, and drives it. The screenshots are in {@code target/screenshots}. */
abstract class BrowserFixture extends AdminTest {
    private static final Path CHROMIUM = Path.of("/usr/bin/chromium");
    private static final Path DRIVER = Path.of("/usr/bin/chromedriver");
    private static final Path SCREENSHOTS = Path.of("target/screenshots");
    private static final Dimension WIDE = new Dimension(1400, 1000);
    static final Dimension NARROW = new Dimension(390, 900);

    static ChromeDriver browser;

    @BeforeAll
    static void open() throws IOException {
        assertThat(List.of(CHROMIUM, DRIVER))
                .as("Chromium and its driver: run .ci/install")
                .allMatch(Files::isExecutable);
        Files.createDirectories(SCREENSHOTS);
        ChromeOptions options = new ChromeOptions();
        options.setBinary(CHROMIUM.toString());
        options.addArguments("--headless=new", "--no-sandbox", "--disable-dev-shm-usage", "--disable-gpu");
        browser = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(DRIVER.toFile())
                        .build(),
                options);
    }

    @AfterAll
    static void quit() {
        if (browser != null) {
            browser.quit();
        }
    }

    /** Logs in with refreshes off, because they replace elements and refill the caches while a test reads them. */
    @BeforeEach
    void logIn() {
        browser.manage().window().setSize(WIDE);
        browser.get(url("/?frame=1&every=0"));
        browser.findElement(By.id("u")).sendKeys("guest");
        browser.findElement(By.id("p")).sendKeys("pw");
        picture("login");
        browser.findElement(By.cssSelector("button.go")).click();
        await().until(ExpectedConditions.presenceOfElementLocated(By.cssSelector("[data-every='0'] nav.tabs")));
    }

    /** Leaves the page first: a refresh without cookies gets a new CSRF token, which invalidates the login form. */
    @AfterEach
    void clearSession() {
        browser.get("about:blank");
        browser.executeCdpCommand("Network.clearBrowserCookies", Map.of());
    }

    /** Emulates a phone, because a window cannot be as narrow. */
    static void onAPhone(Runnable steps) {
        browser.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", 390, "height", 760, "deviceScaleFactor", 1, "mobile", true));
        try {
            steps.run();
        } finally {
            browser.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
        }
    }

    static void unfold(String title) {
        browser.findElement(By.xpath("//summary[.='" + title + "']")).click();
    }

    /** Runs axe-core on the open page, and returns the broken rules with their elements. */
    static Object accessibilityViolations() throws IOException {
        try (InputStream axe = BrowserTest.class.getResourceAsStream("/axe.min.js")) {
            browser.executeScript(new String(Objects.requireNonNull(axe).readAllBytes(), StandardCharsets.UTF_8));
        }
        return browser.executeAsyncScript("""
                axe.run().then(result => arguments[0](result.violations
                    .map(rule => rule.id + ': ' + rule.nodes.map(node => node.target).join(', ')).join('; ')))""");
    }

    private static WebElement focused() {
        return browser.switchTo().activeElement();
    }

    static void awaitFocus(String id) {
        await().until(any -> id.equals(browser.executeScript("return document.activeElement.id")));
    }

    static void type(CharSequence... keys) {
        new Actions(browser).sendKeys(keys).perform();
    }

    /** Presses Tab until the button has the focus, and counts the presses. */
    static int tabsTo(String button) {
        int presses = 0;
        for (; presses < 100 && !focused().getText().equals(button); presses++) {
            type(Keys.TAB);
        }
        return presses;
    }

    /** Checks that there are no script errors, and that the content security policy blocked nothing. */
    static void complainsOfNothing() {
        assertThat(browser.manage().logs().get(LogType.BROWSER).getAll())
                .extracting(LogEntry::getMessage)
                .noneMatch(message -> message.contains("Content Security Policy") || message.contains("Uncaught"));
    }

    static WebElement button(String text) {
        return browser.findElement(By.xpath("//button[normalize-space()='" + text + "']"));
    }

    /** Retries all driver errors, because an element of a page that is being left is not always reported as stale. */
    static Wait<WebDriver> await() {
        return new WebDriverWait(browser, Duration.ofSeconds(40)).ignoring(WebDriverException.class);
    }

    String url(String path) {
        return "http://127.0.0.1:" + port + path;
    }

    static void picture(String name) {
        Object height = browser.executeScript("return document.documentElement.scrollHeight");
        Dimension size = browser.manage().window().getSize();
        browser.manage()
                .window()
                .setSize(new Dimension(size.width, Math.min(((Number) height).intValue() + 150, 4000)));
        try {
            Files.write(SCREENSHOTS.resolve(name + ".png"), browser.getScreenshotAs(OutputType.BYTES));
        } catch (IOException failure) {
            throw new java.io.UncheckedIOException(failure);
        } finally {
            browser.manage().window().setSize(size);
        }
    }
}
