package io.leveret.model.settings;

import java.util.Map;
import java.util.regex.Pattern;

/** Reads settings from the command line of Erlang: {@code -rabbit key term key term}, and {@code -setcookie word}. */
final class ErlangArguments {
    private static final Pattern BEFORE_FLAG = Pattern.compile("\\s+(?=[-+][A-Za-z])");

    private ErlangArguments() {}

    /** @param given a variable with such arguments */
    static void read(Setting given, SettingMap into, Map<String, String> variables, SettingsReport remarks) {
        for (String group : BEFORE_FLAG.split(given.value().strip(), -1)) {
            String[] words = group.split("\\s+", -1);
            if (words[0].equals("-setcookie") && words.length == 2) {
                variables.putIfAbsent("LEVERET_SECRET", Cookie.secret(words[1]));
            } else if (words[0].equals("-proto_dist") && group.contains("_tls")) {
                remarks.wantsClusterTls(new Setting(given.place(), words[0], ""));
            } else if (words[0].startsWith("-rabbit") || words[0].equals("-kernel")) {
                for (int i = 1; i < words.length; i += 2) {
                    Setting setting = new Setting(given.place(), words[i], i + 1 < words.length ? words[i + 1] : "");
                    add(words[0].substring(1), setting, into, remarks);
                }
            } else {
                remarks.withoutEffect(new Setting(given.place(), words[0], ""), "there is no Erlang");
            }
        }
    }

    private static void add(String application, Setting setting, SettingMap into, SettingsReport remarks) {
        String term = "[{" + application + ",[{" + setting.key() + "," + setting.value() + "}]}].";
        try {
            ClassicFormat.read(setting.place(), ErlangTermReader.read(term), into, remarks.faults());
        } catch (ErlangTermReader.TermSyntaxException e) {
            remarks.fault(setting, "its value is not an Erlang term without spaces. Write it into rabbitmq.conf");
        }
    }
}
