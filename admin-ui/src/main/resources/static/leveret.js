// Pages work without this script. It refreshes elements with data-refresh (seconds), updates the preview of the policy form
// while the user types, submits a choice at once, follows links of RabbitMQ's UI, focuses the form that a link leads to,
// shows the type of a known argument, filters the policy keys, continues a search for messages, and focuses the filter on "/".
// A refresh never moves the focus, closes a fold or changes a form.
"use strict";
(() => {
  const SLOWEST = 60;
  const PATIENCE = 20;
  const every = Number(document.body.dataset.every ?? 0);
  const asOf = document.getElementById("as-of");
  const health = document.getElementById("health");
  const root = new URL(".", document.currentScript.src);
  let missed = 0;

  // RabbitMQ's UI has its addresses after "#/", which no server sees. Most have the same path here.
  const pageFor = (hash) => {
    const [kind, ...names] = hash.substring(2).split("?")[0].split("/").filter(Boolean);
    const edit = (list) => (names.length === 2 ? `${list}?in=${names[0]}&edit=${names[1]}` : list);
    const pages = new Map([
      ...["connections", "channels", "exchanges", "queues", "vhosts"].map((same) => [same, [same, ...names].join("/")]),
      ...["limits", "feature-flags", "shovels", "federation"].map((same) => [same, same]),
      ["nodes", names.length ? `nodes/${names[0]}` : "cluster"],
      ["users", names.length ? `users?edit=${names[0]}#add` : "users"],
      ["policies", edit("policies") + (names.length ? "#edit" : "")],
      ["dynamic-shovels", edit("shovels")],
      ["federation-upstreams", "federation"],
      ["cluster-name", "cluster"],
      ["traces", "tracing"],
    ]);
    return pages.get(kind);
  };

  const followOldLink = () => {
    if (!location.hash.startsWith("#/")) return;
    // The browser carries the fragment through the redirect after the login.
    const login = document.querySelector(".login form");
    if (login) login.action = login.action.split("#")[0] + location.hash;
    else if (pageFor(location.hash)) location.replace(new URL(pageFor(location.hash), root));
  };
  followOldLink();
  addEventListener("hashchange", followOldLink);

  document.querySelectorAll("form.instant").forEach((choice) => choice.addEventListener("change", () => choice.submit()));

  // A link to a form only scrolls to it, and leaves it folded.
  const enterForm = () => {
    const part = /^#(add|add-shovel|add-upstream|edit)$/.test(location.hash) && document.querySelector(location.hash);
    if (!part || part.querySelector("input:focus")) return;
    if (part.matches("details")) part.open = true;
    const choices = ["[autofocus]", "[data-first]", "input:not([type=hidden], [readonly])"];
    choices.map((choice) => part.querySelector(choice)).find(Boolean)?.focus();
  };
  addEventListener("load", enterForm);
  addEventListener("hashchange", enterForm);
  // A second click changes no hash, and the browser moves the focus after this event.
  document.addEventListener("click", (click) => click.target.closest("a[href*='#add'], a[href='#edit']") && setTimeout(enterForm));

  document.querySelectorAll(".kv > input[list]").forEach((key) =>
    key.addEventListener("input", () => {
      const type = [...key.list.options].find((known) => known.value === key.value.trim())?.dataset.type;
      if (type) key.parentElement.querySelector("select").value = type;
    }),
  );

  // What tells a link or a button from the others, also when rows have moved. The token of a form differs each time.
  const identity = (one) => {
    const fields = [...(one.form?.querySelectorAll("[type=hidden]:not([name=_csrf])") ?? [])].map((field) => field.value);
    return JSON.stringify([one.tagName, ...["id", "href", "name", "value", "aria-label"].map((name) => one.getAttribute(name)), fields]);
  };

  // Returns what gives the focus back after a swap. If its element is gone, the part gets it, and never a neighbour.
  const noteFocus = (part) => {
    const focused = document.activeElement;
    if (focused === part || !part.contains(focused)) return () => {};
    const wanted = identity(focused);
    const equals = () => [...part.querySelectorAll(focused.tagName)].filter((one) => identity(one) === wanted);
    const place = equals().indexOf(focused);
    return () => {
      const heir = equals()[place] ?? part;
      if (heir === part && !part.hasAttribute("tabindex")) part.tabIndex = -1;
      heir.focus({ preventScroll: true });
    };
  };

  const put = (part, html) => {
    const fresh = new DOMParser().parseFromString(html, "text/html").getElementById(part.id);
    if (!fresh) return;
    part.className = fresh.className;
    if (part.href) part.href = fresh.getAttribute("href");
    // A screen reader would announce an unchanged alarm again.
    if (part.innerHTML === fresh.innerHTML) return;
    const open = [...part.querySelectorAll("details[open][id]")].map((fold) => fold.id);
    const scroll = [part.scrollLeft, part.scrollTop];
    const restoreFocus = noteFocus(part);
    part.replaceChildren(...fresh.childNodes);
    open.forEach((id) => document.getElementById(id)?.setAttribute("open", ""));
    [part.scrollLeft, part.scrollTop] = scroll;
    restoreFocus();
  };

  const tell = (isFresh) => {
    missed = isFresh ? 0 : missed + 1;
    document.body.classList.toggle("stale", !isFresh);
    if (health && !isFresh) {
      health.textContent = "This page is out of date: reload it";
      health.className = "pill bad";
    }
    if (!asOf) return;
    if (isFresh) {
      asOf.textContent = "As of " + new Date().toISOString().substring(11, 19) + " UTC";
      asOf.className = "";
    } else if (missed === 1) {
      asOf.textContent = "Not up to date since " + asOf.textContent.replace("As of ", "");
      asOf.className = "pill warn";
    }
  };

  // Parts with the same interval share one request: a fragment for a single part, the whole page for several.
  const freshen = (parts, usual, wait) => {
    setTimeout(async () => {
      let next = wait;
      if (!document.hidden) {
        try {
          const headers = { "Leveret-Fragment": parts.length === 1 ? parts[0].id : "*" };
          const answer = await fetch(location.href, { headers, redirect: "manual", signal: AbortSignal.timeout(PATIENCE * 1000) });
          if (answer.type === "opaqueredirect" || answer.status === 401) {
            tell(false);
            if (asOf) asOf.innerHTML = '<a href="">Signed out: log in</a>';
            return;
          }
          if (!answer.ok) throw new Error(String(answer.status));
          const html = await answer.text();
          // A swap between press and release would swallow the click.
          while (parts.some((part) => part.querySelector("a:active, button:active"))) await new Promise((go) => setTimeout(go, 100));
          parts.forEach((part) => put(part, html));
          tell(true);
          next = usual;
        } catch {
          tell(false);
          next = Math.min(wait * 2, SLOWEST);
        }
      }
      freshen(parts, usual, next);
    }, wait * 1000);
  };

  if (every > 0) {
    const due = new Map();
    document.querySelectorAll("[data-refresh][id]").forEach((part) => {
      const wait = Math.max(every, Number(part.dataset.refresh));
      due.set(wait, [...(due.get(wait) ?? []), part]);
    });
    due.forEach((parts, wait) => freshen(parts, wait, wait));
  }

  const preview = document.getElementById("policy-preview");
  const form = preview?.closest("form");
  if (form) {
    let timer;
    form.addEventListener("input", () => {
      clearTimeout(timer);
      timer = setTimeout(async () => {
        const fields = new URLSearchParams(new FormData(form));
        fields.set("do", "preview");
        try {
          const answer = await fetch(form.action, { method: "POST", body: fields, headers: { "Leveret-Fragment": preview.id } });
          if (answer.ok) put(preview, await answer.text());
        } catch {
          // The user can still press the button "Preview".
        }
      }, 400);
    });
  }

  const keySearch = document.getElementById("key-search");
  if (keySearch) {
    const keys = [...document.querySelectorAll("#key-list li")];
    keySearch.parentElement.hidden = false;
    keySearch.addEventListener("keydown", (key) => key.key === "Enter" && key.preventDefault());
    keySearch.addEventListener("input", (input) => {
      input.stopPropagation(); // the preview does not depend on the search
      const words = keySearch.value.toLowerCase().split(/\s+/);
      keys.forEach((key) => (key.hidden = !words.every((word) => key.textContent.toLowerCase().includes(word))));
      keySearch.nextElementSibling.textContent = `${keys.filter((key) => !key.hidden).length} of ${keys.length} keys`;
    });
  }

  // Appends messages to the list. Groups that it already has are added up.
  const appendRows = (list, rows) => {
    for (const row of rows) {
      const same = row.dataset.key && [...list.children].find((other) => other.dataset.key === row.dataset.key);
      if (same) {
        same.dataset.count = Number(same.dataset.count) + Number(row.dataset.count);
        same.querySelector(".num").textContent = Number(same.dataset.count).toLocaleString("en-US");
      } else list.append(row);
    }
    if (list.querySelector("[data-key]")) list.append(...[...list.children].sort((a, b) => b.dataset.count - a.dataset.count));
  };

  // A node searches for about a second per request, and keeps no state. Cancelling therefore only stops the requests.
  const continueSearch = async () => {
    const [list, status, cancel, links] = ["rows", "scan-status", "scan-cancel", "scan-links"].map((id) => document.getElementById(id));
    const search = new AbortController();
    cancel.onclick = () => search.abort();
    [cancel.hidden, links.hidden] = [false, true];
    try {
      for (let more; (more = links.querySelector("#scan-more")); ) {
        const response = await fetch(more.href, { headers: { "Leveret-Fragment": "results" }, redirect: "manual", signal: search.signal });
        const fresh = new DOMParser().parseFromString(await response.text(), "text/html");
        if (!fresh.getElementById("rows")) throw new Error(fresh.querySelector("[role=alert]")?.textContent ?? "");
        appendRows(list, [...fresh.getElementById("rows").children]);
        status.replaceChildren(...fresh.getElementById(status.id).childNodes);
        links.querySelector("#scan-more").parentElement.replaceWith(...fresh.querySelectorAll("#scan-links li:has([rel=next])"));
      }
    } catch (error) {
      status.append(search.signal.aborted ? " The search is cancelled." : ` The search has failed. ${error.message}`);
    }
    const hadFocus = document.activeElement === cancel;
    [cancel.hidden, links.hidden] = [true, false];
    if (hadFocus) links.querySelector("a")?.focus();
  };
  if (document.getElementById("scan-more")) {
    continueSearch();
    document.getElementById("scan-links").addEventListener("click", (click) => {
      if (click.target.id !== "scan-more") return;
      click.preventDefault();
      continueSearch();
    });
  }

  document.addEventListener("keydown", (key) => {
    const filter = document.querySelector("input[type=search]");
    if (key.key === "/" && filter && !key.ctrlKey && !key.metaKey && !/^(INPUT|SELECT|TEXTAREA)$/.test(document.activeElement.tagName)) {
      key.preventDefault();
      filter.focus();
    }
  });
})();
