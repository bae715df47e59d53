package io.leveret.admin.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.Problems;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.web.text.Json;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.view.MessagePage;
import io.leveret.model.view.ReplicaView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.support.ui.ExpectedConditions;
import org.openqa.selenium.support.ui.Select;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Tests the pages in a real browser. */
class BrowserTest extends BrowserFixture {
    private static final String TRANSPARENT = "rgba(0, 0, 0, 0)";

    @Test
    void aPolicyIsAddedWithOneClickAPreviewAndAConfirmation() {
        browser.findElement(By.linkText("Admin")).click();
        await().until(ExpectedConditions.titleIs("Policies · Leveret"));
        unfold("Add / update a policy");
        button("Two replicas").click();
        await().until(ExpectedConditions.presenceOfElementLocated(By.cssSelector("input[value=ha-mode]")));
        browser.findElement(By.id("e-name")).sendKeys("two-copies");
        browser.findElement(By.id("e-pat")).sendKeys("^orders");
        // The preview updates while the form is being filled in.
        await().until(ExpectedConditions.textToBePresentInElementLocated(By.id("policy-preview"), "leader moves"));
        picture("policies-preview");
        button("Add policy").click();
        // Only the page with the confirmation has this button, so waiting for it also waits for running requests.
        WebElement confirm =
                await().until(ExpectedConditions.elementToBeClickable(By.cssSelector("button[value=confirm]")));
        assertThat(browser.findElement(By.id("policy-rows")).getText()).contains("ha-all");
        assertThat(confirm.getText()).isEqualTo("Save, move 1 leader, copy 2.1 GB, drop 1 mirror");
        assertThat(NODE.changes()).noneMatch(change -> change.method().equals("PUT"));
        picture("policies-confirm");
        confirm.click();
        await().until(ExpectedConditions.textToBePresentInElementLocated(
                By.cssSelector("[aria-label=Done]"), "two-copies"));
        assertThat(browser.findElement(By.id("policy-rows")).getText())
                .contains("two-copies")
                .contains("ha-mode: exactly")
                .contains("ha-params: 2");
        picture("policies-saved");
        complainsOfNothing();
    }

    @Test
    void aPolicyIsTypedAndSavedWithTheKeyboardAlone() {
        browser.get(url("/policies"));
        browser.findElement(By.linkText("Add a policy")).click();
        awaitFocus("e-name");
        type("new", Keys.TAB, "^orders", Keys.TAB, Keys.TAB, Keys.TAB);
        type("ha-mode", Keys.TAB, "exactly", Keys.TAB, "ha-params", Keys.TAB, "2");
        assertThat(tabsTo("Add policy")).isEqualTo(3);
        type(Keys.ENTER);
        await().until(ExpectedConditions.presenceOfElementLocated(By.cssSelector("button[value=confirm]:focus")));
        type(Keys.ENTER);
        done("is saved");
        assertThat(NODE.changes())
                .filteredOn(change -> change.method().equals("PUT"))
                .singleElement()
                .satisfies(change -> assertThat(change.body()).contains("\"ha-params\":2}"));
    }

    @Test
    void theFocusFollowsEditAndTheButtonsThatAddKeys() {
        browser.get(url("/policies"));
        browser.findElement(By.partialLinkText("Edit")).click();
        awaitFocus("e-v1");
        unfold("Find a key");
        button("max-length").click();
        await().until(ExpectedConditions.presenceOfElementLocated(By.cssSelector("input[value=max-length]")));
        await().until(any -> browser.executeScript(
                "return document.activeElement.parentElement.firstElementChild.value === 'max-length'"));
        assertThat(tabsTo("Update policy")).isEqualTo(4);
    }

    @Test
    void aKnownArgumentShowsItsTypeAndIsCloseToTheButton() {
        browser.get(url("/queues"));
        browser.findElement(By.linkText("Add a queue")).click();
        awaitFocus("a-name");
        browser.findElement(By.name("key1")).sendKeys("x-max-length");
        assertThat(browser.findElement(By.name("type1")).getDomProperty("value"))
                .isEqualTo("Number");
        assertThat(tabsTo("Add queue")).isEqualTo(3);
    }

    @Test
    void theRatesStayInViewBesideALongNameAndUnsynchronisedMirrors() {
        List<ReplicaView> replicas =
                List.of(Samples.leader(Samples.N1), Samples.inSync(Samples.N2), Samples.inSync(Samples.N3));
        ObjectNode queue = (ObjectNode) Json.toTree(Samples.queue(
                "billing.invoices.europe-west.customer-notifications.retry.30s",
                1_234_567,
                replicas,
                "mirror-billing"));
        List<JsonNode> copies = queue.findValue("replicas").valueStream().toList();
        copies.subList(1, 3)
                .forEach(each -> ((ObjectNode) each)
                        .put("state", ReplicaView.State.NOT_SYNCHRONISED)
                        .put("in_sync", false));
        NODE.shows("/queues", List.of(queue, Samples.queues().get(2)));
        clearCaches();
        browser.get(url("/queues"));

        assertThat(browser.findElement(By.id("queue-rows")).getText()).contains("not synchronised");
        picture("queues-long-name");
        assertThat(browser.executeScript("const rows = document.getElementById('queue-rows');"
                        + " return rows.scrollWidth - rows.clientWidth"))
                .isEqualTo(0L);
    }

    @Test
    void theFirstQueueIsInTheUpperHalfOfAPhone() {
        onAPhone(() -> {
            browser.get(url("/queues"));
            picture("queues-phone");
            assertThat(browser.findElement(By.cssSelector("#queue-rows tbody tr"))
                            .getRect()
                            .y)
                    .isLessThan(380);
        });
    }

    @Test
    void aLeaderIsQuieterThanAnOutage() {
        Problems.show(NODE, Problems.problem(ProblemKind.QUEUE_DOWN, 1, Problems.queue("plain", null)));
        NODE.shows(
                "/nodes",
                List.of(
                        Samples.node(Samples.N1, true),
                        Samples.node(Samples.N2, false),
                        Samples.node(Samples.N3, false)));
        clearCaches();
        browser.get(url("/queues?columns=status&columns=leader"));
        assertThat(background("#queue-rows .copy.leader")).isEqualTo(TRANSPARENT);
        assertThat(background("#queue-rows .pill.bad")).isNotIn(TRANSPARENT, background(".panel"));
        assertThat(background("#health")).isEqualTo("rgba(179, 32, 47, 1)");
    }

    @Test
    void aHealthyClusterHasNoBadgesAndOneLinePerRow() {
        List<ReplicaView> replicas =
                List.of(Samples.leader(Samples.N1), Samples.inSync(Samples.N2), Samples.inSync(Samples.N3));
        NODE.shows(
                "/queues",
                List.of(Samples.queues().get(0), Samples.queue("a.long.name.".repeat(20), 5, replicas, "ha")));
        ObjectNode consumed = (ObjectNode) Json.toTree(Samples.queues().get(0));
        NODE.shows(
                "/queues/%2F/orders.new",
                consumed.set("consumer_details", Json.toTree(List.of(Samples.consumer("orders.new")))));
        clearCaches();

        for (String page : List.of(
                "/queues", "/connections", "/channels", "/exchanges", "/cluster", "/", "/queues/%2F/orders.new")) {
            browser.get(url(page));
            // The recent changes are those of other tests.
            assertThat((List<?>) browser.executeScript("""
                    return [...document.querySelectorAll(':is(.pill, .copy, .tag):not([aria-labelledby=ev-h] *)')]
                        .map(label => getComputedStyle(label).backgroundColor)"""))
                    .as(page)
                    .isNotEmpty()
                    .allMatch(TRANSPARENT::equals);
            assertThat((List<?>) browser.executeScript(
                            "return [...document.querySelectorAll('.dense tbody tr')].map(row => row.offsetHeight)"))
                    .as(page)
                    .isNotEmpty()
                    .allMatch(height -> (Long) height < 32);
        }
    }

    @Test
    void aPhoneShowsTheClusterLabelsTheSelectsAndSorts() {
        onAPhone(() -> {
            browser.get(url("/queues"));
            assertThat(browser.findElement(By.id("cluster-name")).getText()).isEqualTo("shop-eu");
            assertThat(browser.findElements(By.cssSelector(".bar label > span")))
                    .extracting(WebElement::getText)
                    .containsExactly("Virtual host", "Refresh");
            browser.findElement(By.linkText("Ready")).click();
            await().until(ExpectedConditions.urlContains("sort=ready"));
            assertThat(browser.findElements(By.cssSelector("#queue-rows tbody th")))
                    .extracting(WebElement::getText)
                    .containsExactly("orders.new", "orders.old", "plain");
        });
    }

    @Test
    void theAdminMenuHasGroupsAndTheHeaderLabelsTheCluster() {
        browser.get(url("/policies"));
        assertThat(browser.findElements(By.cssSelector(".side [role=group]")))
                .extracting(group -> group.getAccessibleName() + " "
                        + group.findElements(By.tagName("a")).size())
                .containsExactly("Access 3", "Configuration 3", "Data transfer 4", "Operations 3");
        assertThat(browser.findElement(By.cssSelector(".bar .where")).getText()).startsWith("Cluster shop-eu");
    }

    private static String background(String selector) {
        return browser.findElement(By.cssSelector(selector)).getCssValue("background-color");
    }

    @Test
    void aRefusedFormKeepsTheTypedValues() {
        browser.get(url("/policies"));
        unfold("Add / update a policy");
        browser.findElement(By.id("e-name")).sendKeys("bad");
        browser.findElement(By.id("e-pat")).sendKeys("^(orders");
        unfold("Find a key");
        browser.findElement(By.id("key-search")).sendKeys("LISTED replicas", Keys.ENTER);
        assertThat(browser.findElement(By.id("key-list")).getText())
                .contains("1 of ")
                .doesNotContain("message-ttl");
        button("ha-mode").click();
        await().until(ExpectedConditions.presenceOfElementLocated(By.cssSelector("input[value=ha-mode]")));
        browser.findElement(By.id("e-v1")).sendKeys("most");
        button("Add policy").click();
        await().until(ExpectedConditions.textToBePresentInElementLocated(By.cssSelector(".banner.bad"), "2 things"));
        assertThat(browser.findElement(By.id("e-pat")).getDomProperty("value")).isEqualTo("^(orders");
        assertThat(browser.findElement(By.id("e-pat")).getDomAttribute("aria-invalid"))
                .isEqualTo("true");
        assertThat(browser.findElement(By.id("e-v1")).getDomAttribute("aria-invalid"))
                .isEqualTo("true");
        picture("policies-refused");
    }

    @Test
    void aLimitIsSetAndClearedAndRecorded() {
        NODE.on("PUT /vhost-limits/v1/max-queues", request -> FakeNode.empty(204));
        NODE.on("DELETE /vhost-limits/%2F/max-queues", request -> FakeNode.empty(204));
        browser.get(url("/limits"));
        unfold("Set / update a virtual host’s limit");
        new Select(browser.findElement(By.id("v-o"))).selectByValue("v1");
        new Select(browser.findElement(By.id("v-l"))).selectByVisibleText("max-queues");
        browser.findElement(By.id("v-v")).sendKeys("many");
        button("Set virtual host limit").click();
        // The browser refuses a value that is not a number, so nothing was sent.
        assertThat(browser.findElements(By.cssSelector("#v-v:invalid"))).hasSize(1);
        browser.findElement(By.id("v-v")).clear();
        browser.findElement(By.id("v-v")).sendKeys("12");
        button("Set virtual host limit").click();
        done("The limit max-queues of virtual host v1 is 12.");
        picture("limits-set");
        browser.findElement(By.xpath("//*[@id='vhost-limits']//tr[contains(., 'max-queues')]//button"))
                .click();
        done("The limit max-queues of virtual host / is cleared.");
        assertThat(NODE.changes())
                .extracting(change -> change.method() + " " + change.target())
                .containsExactly("PUT /vhost-limits/v1/max-queues", "DELETE /vhost-limits/%2F/max-queues");
        browser.get(url("/timeline"));
        await().until(ExpectedConditions.titleIs("Timeline · Leveret"));
        assertThat(browser.findElement(By.tagName("main")).getText())
                .contains("Cleared the limit max-queues")
                .contains("Set the limit max-queues");
        complainsOfNothing();
    }

    @Test
    void anExchangeIsBoundAndPublishedTo() {
        NODE.on(
                "POST /bindings/%2F/e/amq.topic/q/orders.old",
                request -> new FakeNode.Answer(201, "", Map.of("Location", "orders.old/k")));
        NODE.on(
                "POST /exchanges/%2F/amq.topic/publish",
                request -> FakeNode.json(200, Map.of("routed", true, "confirmed", true)));
        browser.get(url("/exchanges"));
        browser.findElement(By.linkText("amq.topic")).click();
        await().until(ExpectedConditions.titleIs("amq.topic · Leveret"));
        unfold("Add a binding");
        browser.findElement(By.id("b-d")).sendKeys("orders.old");
        browser.findElement(By.id("b-a")).sendKeys("x = 5");
        button("Bind").click();
        done("Bound to orders.old.");
        unfold("Publish message");
        browser.findElement(By.id("p-r")).sendKeys("orders.1");
        browser.findElement(By.id("p-p")).sendKeys("hello");
        button("Publish").click();
        done("Published and confirmed by every queue that got the message.");
        assertThat(NODE.changes())
                .extracting(FakeNode.Received::body)
                .containsExactly(
                        "{\"routing_key\":\"\",\"arguments\":{\"x\":5}}",
                        "{\"properties\":{\"delivery_mode\":2},\"routing_key\":\"orders.1\",\"payload\":\"hello\","
                                + "\"payload_encoding\":\"string\"}");
        complainsOfNothing();
    }

    @Test
    void anOpenPageSaysWhenNoNodeAnswers() {
        browser.get(url("/?frame=1&every=5"));
        NODE.on("GET /users/guest/rights", request -> FakeNode.refused(503, "unavailable", "stopped"));
        await().until(ExpectedConditions.presenceOfElementLocated(By.cssSelector(".stale #health.bad")));
        assertThat(browser.findElement(By.id("health")).getText()).contains("out of date");
    }

    @Test
    void aRefreshKeepsTheDetailsOfAProblemOpen() throws IOException {
        Problem cause = Problems.problem(ProblemKind.NODE_DOWN, 1, Problems.node(Samples.N1));
        AffectedObject queue = Problems.queue("a.long.name.".repeat(20), null);
        Problems.show(NODE, Problems.causing(cause, Problems.problem(ProblemKind.QUEUE_PAUSED, 8, queue, queue)));
        clearCaches();
        browser.get(url("/"));
        browser.findElements(By.cssSelector("#problems summary")).forEach(WebElement::click);
        assertThat(accessibilityViolations()).isEqualTo("");
        onAPhone(() -> assertThat(browser.executeScript("return document.documentElement.scrollWidth"))
                .isEqualTo(390L));

        browser.get(url("/?frame=1&every=5"));
        await().until(any -> {
            browser.findElement(By.cssSelector("[data-kind=queue_paused] summary"))
                    .click();
            return true;
        });
        Problems.show(NODE, Problems.causing(cause, Problems.problem(ProblemKind.QUEUE_PAUSED, 9, queue, queue)));
        await().until(ExpectedConditions.textToBePresentInElementLocated(By.id("problems"), "The worst 2 of 9"));
    }

    @Test
    void aRefreshOfTheOverviewShowsNewChanges() throws Exception {
        NODE.on("PUT /policies/%2F/saved-meanwhile", request -> FakeNode.empty(201));
        browser.get(url("/?frame=1&every=5"));
        assertThat(browser.findElement(By.id("changes")).getText()).doesNotContain("saved-meanwhile");
        changeByApi(
                "PUT", "/api/policies/%2F/saved-meanwhile", "{\"pattern\":\"^x\",\"definition\":{\"max-length\":1}}");
        await().until(ExpectedConditions.textToBePresentInElementLocated(By.id("changes"), "saved-meanwhile"));
    }

    @Test
    void aRefreshReplacesTheRowsAroundTheFocusAndKeepsIt() {
        browser.get(url("/queues?frame=1&every=5"));
        browser.executeScript("[...document.links].find(link => link.textContent === 'plain').focus()");
        NODE.shows("/queues", Samples.queues().subList(1, 3));
        await().until(ExpectedConditions.numberOfElementsToBe(By.linkText("orders.new"), 0));
        assertThat(browser.executeScript("return document.activeElement.textContent"))
                .isEqualTo("plain");
    }

    @Test
    void aQueueTakesOneLineAndAVhostOneClick() {
        browser.get(url("/queues"));
        assertThat(browser.findElement(By.cssSelector("#queue-rows thead")).getText())
                .contains("Consumers");
        assertThat(browser.findElements(By.cssSelector("#queue-rows tbody tr")))
                .hasSize(3)
                .allSatisfy(row -> assertThat(row.getSize().height).isLessThan(32));

        new Select(browser.findElement(By.name("shown"))).selectByValue("v1");

        await().until(ExpectedConditions.urlContains("shown=v1"));
    }

    @Test
    void aLongSearchShowsItsProgressAndCanBeCancelledAndContinued() {
        AtomicBoolean mayEnd = new AtomicBoolean();
        NODE.on(
                "POST /queues/%2F/plain/browse",
                request -> {
                    boolean isFirst = !request.body().contains("after");
                    boolean isLast = !isFirst && mayEnd.get();
                    List<MessagePage.Group> groups =
                            isFirst || isLast ? List.of(new MessagePage.Group("rejected", "orders", 600)) : List.of();
                    return FakeNode.json(
                            200,
                            new MessagePage(
                                    List.of(),
                                    groups.size() * 600L,
                                    groups,
                                    0,
                                    0,
                                    600,
                                    1_200,
                                    isLast ? null : "1-600",
                                    "1-1200"));
                });
        browser.get(url("/queue/messages?in=%2F&name=plain&group=1"));
        await().until(ExpectedConditions.textToBePresentInElementLocated(By.id("scan-status"), "600 of 1,200"));

        button("Cancel search").click();
        await().until(ExpectedConditions.textToBePresentInElementLocated(By.id("scan-status"), "is cancelled"));
        mayEnd.set(true);
        browser.findElement(By.linkText("Continue search")).click();

        await().until(ExpectedConditions.textToBePresentInElementLocated(By.id("scan-status"), "1,200 of 1,200"));
        assertThat(browser.findElement(By.id("rows")).getText())
                .isEqualToIgnoringWhitespace("1,200 rejected in orders");
    }

    @Test
    void fetchedMessagesAreInView() {
        NODE.on(
                "POST /queues/%2F/plain/get",
                request -> FakeNode.json(200, List.of(Map.of("payload", "hello", "payload_encoding", "string"))));
        browser.get(url("/queues/%2F/plain"));
        browser.findElement(By.cssSelector("#get summary")).click();
        button("Get messages").click();

        WebElement payload = await().until(ExpectedConditions.presenceOfElementLocated(By.cssSelector("#get pre")));
        await().until(any ->
                browser.executeScript("return arguments[0].getBoundingClientRect().bottom < innerHeight", payload));
    }

    @Test
    void linksOfRabbitMqLeadToTheirPagesAlsoThroughTheLogin() {
        clearSession();
        browser.get(url("/#/queues/%2F/plain"));
        browser.findElement(By.id("u")).sendKeys("guest");
        browser.findElement(By.id("p")).sendKeys("pw\n");
        await().until(ExpectedConditions.urlToBe(url("/queues/%2F/plain")));

        Map.of(
                        "vhosts/%2F", "vhosts/%2F",
                        "policies/%2F/ttl", "policies?in=%2F&edit=ttl#edit",
                        "users/guest", "users?edit=guest#add")
                .forEach((old, page) -> {
                    browser.get(url("/#/" + old));
                    await().until(ExpectedConditions.urlToBe(url("/" + page)));
                });
        complainsOfNothing();
    }

    /** Waits for the page with this message, which is the result of the last click. */
    private static void done(String sentence) {
        await().until(ExpectedConditions.textToBePresentInElementLocated(
                By.cssSelector("[aria-label=Done]"), sentence));
    }

    @Test
    void everyPageLoadsWithoutErrorsAndIsAccessible() throws IOException {
        Map<String, Object> violations = new TreeMap<>();
        for (String page : List.of(
                "",
                "queues",
                "queues/%2F/orders.old",
                "connections",
                "connections/c1",
                "channels",
                "channels/c1%20%281%29",
                "exchanges",
                "exchanges/%2F/amq.topic",
                "nodes/rabbit1@localhost",
                "limits",
                "cluster",
                "users",
                "vhosts",
                "vhosts/%2F",
                "policies",
                "operator-policies",
                "definitions",
                "timeline")) {
            browser.get(url("/" + page));
            assertThat(browser.findElements(By.tagName("h1"))).as(page).hasSize(1);
            assertThat(browser.findElements(By.cssSelector("nav.tabs")))
                    .as(page)
                    .hasSize(1);
            violations.put(page, accessibilityViolations());
            picture("page-" + (page.isEmpty() ? "overview" : page.replaceAll("[^a-z]+", "-")));
        }
        violations.values().removeIf(""::equals);
        assertThat(violations).isEmpty();
        browser.manage().window().setSize(NARROW);
        for (String page :
                List.of("", "queues", "policies", "limits", "connections/c1", "exchanges/%2F/amq.topic", "cluster")) {
            browser.get(url("/" + page));
            Object width = browser.executeScript("return document.documentElement.scrollWidth");
            assertThat(((Number) width).intValue()).as(page).isLessThanOrEqualTo(500);
            picture("narrow-" + (page.isEmpty() ? "overview" : page.replaceAll("[^a-z]+", "-")));
        }
        complainsOfNothing();
    }
}
