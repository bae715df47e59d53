package io.leveret.ctl.verb.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import org.junit.jupiter.api.Test;

/** Tests the commands for users, permissions and login attempts. */
class UserVerbsTest extends CtlTest {

    @Test
    void usersAndPermissionsCanBeManaged() {
        answers.put(
                "GET /users/u1",
                "200 {\"name\":\"u1\",\"password_hash\":\"h\",\"hashing_algorithm\":\"a\",\"tags\":[]}");
        answers.put("PUT /users/u1", "204");
        answers.put("PUT /users/u2", "201");
        answers.put("GET /vhosts/v1", "200 {\"name\":\"v1\"}");
        answers.put("PUT /permissions/v1/u1", "201");
        assertThat(run("add_user", "u2", "pw").out())
                .isEqualTo(
                        "Adding user \"u2\" ...\nDone. Don't forget to grant the user permissions to some virtual hosts!"
                                + " See 'rabbitmqctl help set_permissions' to learn more.\n");
        assertThat(run("add_user", "u1", "pw"))
                .isEqualTo(new Run(70, "Adding user \"u1\" ...\n", "Error:\nUser \"u1\" already exists\n"));
        assertThat(run("set_user_tags", "u1", "monitoring", "policymaker").out())
                .isEqualTo("Setting tags for user \"u1\" to [monitoring, policymaker] ...\n");
        assertThat(requests)
                .contains("PUT /users/u1 {\"password_hash\":\"h\",\"hashing_algorithm\":\"a\","
                        + "\"tags\":[\"monitoring\",\"policymaker\"]}");
        assertThat(run("delete_user", "nosuch"))
                .isEqualTo(new Run(67, "Deleting user \"nosuch\" ...\n", "Error:\nUser \"nosuch\" does not exist\n"));
        assertThat(run("set_permissions", "-p", "v1", "u1", "^a", ".*", ""))
                .isEqualTo(new Run(0, "Setting permissions for user \"u1\" in vhost \"v1\" ...\n", ""));
        assertThat(requests).contains("PUT /permissions/v1/u1 {\"configure\":\"^a\",\"write\":\".*\",\"read\":\"\"}");
        Run nobody = run("set_permissions", "nosuch", ".*", ".*", ".*");
        assertThat(nobody.status()).isEqualTo(67);
        assertThat(nobody.err()).isEqualTo("Error:\nUser nosuch does not exist\n");
        assertThat(run("add_user", "", "x").status()).isEqualTo(65);
    }

    @Test
    void topicPermissionsAndTheirErrors() {
        answers.put("GET /node", "200 {}");
        answers.put("GET /users/u1", "200 {\"name\":\"u1\",\"tags\":[]}");
        answers.put("GET /vhosts/%2F", "200 {\"name\":\"/\"}");
        answers.put(
                "PUT /topic-permissions/%2F/u1",
                "400 {\"error\":\"bad_request\",\"reason\":\"write '(' should be a regular expression but is invalid:"
                        + " {\\\"missing )\\\",1}\"}");
        Run wrong = run("set_topic_permissions", "u1", "amq.topic", "(", ".*");
        assertThat(wrong.status()).isEqualTo(69);
        assertThat(wrong.err()).isEqualTo("Error:\n{:invalid_regexp, '(', {'missing )', 1}}\n");
        answers.put(
                "GET /users/u1/topic-permissions",
                "200 [{\"user\":\"u1\",\"vhost\":\"/\",\"exchange\":\"amq.topic\",\"write\":\"^a\",\"read\":\"^b\"}]");
        assertThat(run("list_user_topic_permissions", "u1").out())
                .isEqualTo("Listing topic permissions for user \"u1\" ...\n/\tamq.topic\t^a\t^b\n");
        assertThat(run("set_user_limits", "nosuch", "{\"max-connections\":5}").err())
                .isEqualTo("Error:\n{:no_such_user, \"nosuch\"}\n");
    }

    @Test
    void attemptsToLogInAreListed() {
        String node = "rabbit1@localhost";
        answers.put("GET /auth/attempts/rabbit1%40localhost", "200 []");
        answers.put(
                "GET /auth/attempts/rabbit1%40localhost/source",
                "200 [{\"remote_address\":\"::1\",\"username\":\"u\",\"protocol\":\"amqp091\",\"auth_attempts\":3,"
                        + "\"auth_attempts_failed\":1,\"auth_attempts_succeeded\":2}]");
        String heading = "Listing authentication\n attempts for node \"" + node + "\" ...\n";
        assertThat(run("list_node_auth_attempt_stats"))
                .isEqualTo(new Run(0, heading + "Node " + node + " reported no authentication attempt stats\n", ""));
        assertThat(run("list_node_auth_attempt_stats", "--by-source").out())
                .isEqualTo(heading
                        + "remote_address\tusername\tprotocol\tauth_attempts\tauth_attempts_failed\tauth_attempts_succeeded\n"
                        + "::1\tu\tamqp091\t3\t1\t2\n");
    }
}
